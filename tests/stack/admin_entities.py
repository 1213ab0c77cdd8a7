"""Tests of daemon/kafka/entities/entities.h; admin.py runs them. A test that returns a text was skipped for that reason."""
from urllib.parse import unquote

ODD_USERS = ["CN=Zoë \\, Müller+x,O=a*b", "spiffe://example.org/ns/a", "<default>", "用户"]


def same(found, wanted):
    assert found == wanted, f"{found} is not {wanted}"


def rule(operation, name, **others):
    return {"type": "allow", "operation": operation, "resource": "topic", "pattern": "literal", "name": name, "host": "*", **others}


def test_a_topic_is_created_altered_and_deleted(kafka):
    made = kafka.set("Topic", "one", {"config": {"retention.ms": "1000", "cleanup.policy": "compact, delete"}})
    same(made, {"id": made["id"], "partitions": 2, "replicas": 1, "config": {"retention.ms": "1000", "cleanup.policy": "compact,delete"}})
    same(kafka.describe("Topic")["one"], made)
    wanted = {"partitions": 3, "config": {"min.cleanable.dirty.ratio": "0.50", "retention.ms": 2000}}
    altered = kafka.set("Topic", "one", wanted)
    same(altered, {**made, "partitions": 3, "config": {"min.cleanable.dirty.ratio": "0.5", "retention.ms": "2000"}})
    same(kafka.describe("Topic", "one"), {"one": altered})
    kafka.asked.clear()
    same(kafka.set("Topic", "one", wanted), altered)
    same(kafka.asked["IncrementalAlterConfigs"] + kafka.asked["CreatePartitions"], 0)
    assert kafka.change("Topic", {"one": {"partitions": 1}})["one"]["invalid"]
    same(kafka.set("Topic", "one", None), None)
    same(kafka.describe("Topic", "one", "no such name"), {})
    assert "one" not in kafka.describe("Topic")


def test_a_recreated_topic_is_not_deleted_by_its_old_id(kafka):
    old = kafka.set("Topic", "again", {})
    removal = {"kind": "Topic", "name": "again", "found": old}
    made, removed = kafka.probe("--change", [{"kind": "Topic", "name": "again", "wanted": {}}, removal])
    same(removed, {})
    if kafka.zookeeper and "error" in made:  # ZooKeeper finishes a deletion in the background
        kafka.wait("the deletion", lambda: "found" in kafka.change("Topic", {"again": {}})["again"])
    same(kafka.probe("--change", [removal]), [{}])
    assert kafka.describe("Topic", "again")["again"]["id"] != old["id"]


def test_refused_topics_hold_back_no_others(kafka):
    kafka.set("Topic", "a.b", {})
    bad = {"a_b": {}, "x" * 250: {}, "key": {"config": {"no.such": "1"}}, "value": {"config": {"retention.ms": "soon"}},
           "long": {"config": {"retention.ms": "1" * 40000}}}
    if not kafka.zookeeper:
        bad["huge"] = {"partitions": 10001}
    outcomes = kafka.change("Topic", {"UPPER": {}, "wide": {"replicas": 9}, **bad, "x" * 249: {}})
    same({name for name in outcomes if "found" in outcomes[name]}, {"UPPER", "x" * 249})
    same({name for name in outcomes if "invalid" in outcomes[name]}, set(bad))
    outcomes = kafka.change("Topic", {"a.b": bad["value"], "UPPER": {"config": {"retention.ms": "5"}}})
    assert outcomes["a.b"]["invalid"] and outcomes["UPPER"]["found"]["config"] == {"retention.ms": "5"}, outcomes


def test_a_lost_answer_is_no_failure(kafka):
    for request, wanted in ("CreateTopics", {"partitions": 1}), ("CreatePartitions", {"partitions": 2}), ("DeleteTopics", None):
        kafka.lose_answer_to = request
        same(kafka.set("Topic", "lost", wanted), kafka.describe("Topic", "lost").get("lost"))
        same(kafka.lose_answer_to, None)


def test_a_different_topic_of_the_same_name_is_reported(kafka):
    kafka.set("Topic", "taken", {"partitions": 1})
    outcome, = kafka.probe("--change", [{"kind": "Topic", "name": "taken", "wanted": {"partitions": 5}}])
    assert "exists" in outcome["error"] and "invalid" not in outcome, outcome
    # Describe relies on this answer to tell a topic that only the controller knows from a missing one.
    answer = kafka.probe("--request=CreatePartitions", {"validate_only": True, "topics": [{"name": "taken", "count": 0}]})
    assert answer["results"][0]["error_code"] in ((37, 41) if kafka.zookeeper else (37,)), answer


def test_partitions_are_paged_with_a_cursor(kafka):
    if kafka.zookeeper or kafka.version < "3.8":
        return "DescribeTopicPartitions needs KRaft and Kafka 3.8"
    kafka.set("Topic", "paged", {"partitions": 3})
    body, indexes = {"topics": [{"name": "paged"}], "response_partition_limit": 1}, []
    for _ in range(3):
        page = kafka.probe("--request=DescribeTopicPartitions", body)
        indexes += [partition["partition_index"] for partition in page["topics"][0]["partitions"]]
        body["cursor"] = page["next_cursor"]
    same((indexes, body["cursor"]), ([0, 1, 2], None))


def test_acls_change_by_difference(kafka):
    if not kafka.authorizer:
        same(kafka.describe("ACL"), {})
        assert "no authorizer" in kafka.change("ACL", {"User:a": {"rules": [rule("Read", "t")]}})["User:a"]["error"]
        return
    rules = [rule("All", "*"), rule("Read", "t"), rule("Read", "t", pattern="prefix"), rule("Read", "t", type="deny", host="127.0.0.9"),
             rule("Alter", "kafka-cluster", resource="cluster"), rule("Write", "x", resource="transactionalId")]
    names = [f"User:{user}" for user in ODD_USERS]
    outcomes = kafka.change("ACL", {**dict.fromkeys(names, {"rules": rules}), "User:bad": {"rules": [rule("Any", "t")]}})
    assert outcomes["User:bad"]["invalid"]
    kafka.set("ACL", names[0], {"rules": rules[2:]})
    kafka.set("ACL", names[1], None)
    listed = lambda some: sorted(sorted(one.items()) for one in some)
    same({name: listed(body["rules"]) for name, body in kafka.describe("ACL").items() if name in outcomes},
         {names[0]: listed(rules[2:]), names[2]: listed(rules), names[3]: listed(rules)})


def test_a_password_logs_in_until_it_changes(kafka):
    logs_in = lambda password: "id" in kafka.probe("--describe", {}, ("ann", password))
    same(kafka.set("Password", "ann", {"password": "first"}), {"iterations": 4096})
    kafka.wait("the first password", lambda: logs_in("first"))
    kafka.set("Password", "ann", {"password": "sécond"})
    kafka.wait("the second password", lambda: logs_in("sécond") and not logs_in("first"))
    for _ in range(2):
        same(kafka.set("Password", "ann", None), None)
    kafka.wait("the removal", lambda: not logs_in("sécond"))
    kafka.change("Password", dict.fromkeys(ODD_USERS, {"password": "x"}))
    same(set(kafka.describe("Password", "ann", *ODD_USERS)), set(ODD_USERS))
    # Before 3.5.2, Kafka lists the names as ZooKeeper has them (KAFKA-15243).
    same({unquote(name) if kafka.version < "3.5.2" else name for name in kafka.describe("Password")}, set(ODD_USERS))


def test_what_is_denied_does_not_look_missing(kafka):
    if not kafka.authorizer:
        return "no authorizer"
    kafka.change("Topic", {"mine": {}, "theirs": {}})
    kafka.set("ACL", "User:bob", {"rules": [rule("Describe", "mi", pattern="prefix"), rule("DescribeConfigs", "mine")]})
    kafka.set("Password", "bob", {"password": "b"})
    kafka.wait("the password", lambda: "id" in kafka.probe("--describe", {}, ("bob", "b")))
    result = kafka.probe("--describe", {"Topic": dict.fromkeys(["mine", "missing", "theirs"]), "ACL": True, "Quota": True,
                                        "Password": True}, ("bob", "b"))
    same((set(result["errors"]), set(result["found"])), ({"ACL", "Quota", "Password"}, {"Topic"}))
    same({name: "error" in body for name, body in result["found"]["Topic"].items()}, {"mine": False, "theirs": True})
    outcome, = kafka.probe("--change", [{"kind": "Topic", "name": "missing", "wanted": {}}], ("bob", "b"))
    assert "AUTHORIZATION" in outcome["error"] and "invalid" not in outcome, outcome


def test_quotas_belong_to_one_user(kafka):
    user, client = {"entity_type": "user", "entity_name": None}, {"entity_type": "client-id", "entity_name": "c"}
    kafka.probe("--request=AlterClientQuotas", {"entries": [{"entity": entity, "ops": [{"key": "consumer_byte_rate", "value": 1e9}]}
                                                            for entity in ([user], [{**user, "entity_name": "both"}, client])]})
    quota = {"producer_byte_rate": 1024, "consumer_byte_rate": 2048, "request_percentage": 12.5, "controller_mutation_rate": 3}
    # ZooKeeper stores the default user under the name <default>.
    users = [name for name in ODD_USERS if name != "<default>" or not kafka.zookeeper]
    outcomes = kafka.change("Quota", {"bad": {"no_such_rate": 1}, **dict.fromkeys(users, quota)})
    assert outcomes["bad"]["invalid"], outcomes
    kafka.set("Quota", users[0], {"producer_byte_rate": 1})
    kafka.set("Quota", users[1], None)
    same(kafka.describe("Quota"), {users[0]: {"producer_byte_rate": 1}, **dict.fromkeys(users[2:], quota)})
    kafka.change("Quota", {"<default>": {"consumer_byte_rate": 5}})
    default = kafka.probe("--request=DescribeClientQuotas", {"components": [{"entity_type": "user", "match_type": 1}], "strict": True})
    same(default["entries"][0]["values"], [{"key": "consumer_byte_rate", "value": 1e9}])


def rates(kafka):
    answer = kafka.probe("--request=DescribeConfigs", {"resources": [{"resource_type": 4, "resource_name": "0"}]})
    return sum(entry["name"].endswith("throttled.rate") and entry["config_source"] == 2 for entry in answer["results"][0]["configs"])


def test_replicas_move_with_a_throttle_and_can_go_back(kafka):
    if kafka.count < 2:
        return "one broker"
    now = lambda: kafka.describe("Topic", "moved")["moved"]
    first = kafka.set("Topic", "moved", {"partitions": 1, "replicas": 1})
    kafka.produce("moved", ("x" * 9999 + "\n") * 2000)
    assert "running brokers" in kafka.change("Topic", {"moved": {"replicas": 9}})["moved"]["error"]
    moving = {**first, "replicas": 2, "moving": 1, "throttled": True, "under_replicated": 1}
    # A broker's metadata can show the new replica later than the controller shows the move.
    same({"under_replicated": 1, **kafka.set("Topic", "moved", {"replicas": 2, "throttle": 1000})}, moving)
    kafka.wait("the new replica and both rates", lambda: (now(), rates(kafka)) == (moving, 2))
    same(kafka.set("Topic", "moved", {"replicas": 1}), {**first, "throttled": True})
    same(kafka.set("Topic", "moved", {"throttled": True}), {**first, "throttled": True})
    same(kafka.set("Topic", "moved", {}), first)
    kafka.wait("both rates to go", lambda: rates(kafka) == 0)
    for replicas in kafka.count, 1:
        kafka.set("Topic", "moved", {"partitions": 4, "replicas": replicas})
        kafka.wait("the move", lambda: now() == {**first, "partitions": 4, "replicas": replicas})
        topic, = kafka.probe("--request=Metadata", {"topics": [{"name": "moved"}]})["topics"]
        same([len(partition["replica_nodes"]) for partition in topic["partitions"]], [replicas] * 4)


def test_a_move_leaves_only_the_rates_of_an_administrator(kafka):
    if kafka.count < 2:
        return "one broker"
    key, broker = "leader.replication.throttled.rate", {"resource_type": 4, "resource_name": "0"}
    alter = lambda **how: kafka.probe("--request=IncrementalAlterConfigs", {"resources": [{**broker, "configs": [{"name": key, **how}]}]})
    values = lambda: sorted(entry["value"] for entry in kafka.probe("--request=DescribeConfigs", {"resources": [broker]})["results"][0]["configs"]
                            if entry["name"].endswith("throttled.rate") and entry["config_source"] == 2)
    kafka.set("Topic", "doomed", {"partitions": 1, "replicas": 1})
    kafka.produce("doomed", ("x" * 9999 + "\n") * 2000)
    alter(config_operation=0, value="2000")
    kafka.wait("the administrator's rate", lambda: values() == ["2000"])
    same(kafka.set("Topic", "doomed", {"replicas": 2, "throttle": 1000})["moving"], 1)
    kafka.wait("both rates", lambda: values() == ["1613", "2000"])
    kafka.set("Topic", "doomed", None)
    kafka.wait("our rate to go", lambda: values() == ["2000"])
    alter(config_operation=1, value=None)


def test_many_changes_are_few_requests(kafka):
    kinds = [("Topic", "CreateTopics", {"partitions": 1}), ("Quota", "AlterClientQuotas", {"producer_byte_rate": 1}),
             ("Password", "AlterUserScramCredentials", {"password": "p"}), ("ACL", "CreateAcls", {"rules": [rule("Read", "t")]})]
    for kind, request, body in kinds[:3 + kafka.authorizer]:
        names = [f"{'User:' * (kind == 'ACL')}many-{i}" for i in range(kafka.many)]
        kafka.asked.clear()
        outcomes = kafka.change(kind, dict.fromkeys(names, body))
        same(kafka.asked[request], (kafka.many + 999) // 1000)
        same(kafka.describe(kind, *names), {name: outcome["found"] for name, outcome in outcomes.items()})
        same(kafka.change(kind, dict.fromkeys(names)), dict.fromkeys(names, {}))
        same(kafka.describe(kind, *names), {})


def test_a_low_mutation_rate_only_delays_topics(kafka):
    login, names, errors = ("slow", "s"), [f"slow-{i}" for i in range(10)], []
    user = [("Password", "slow", {"password": "s"}), ("Quota", "slow", {"controller_mutation_rate": 2}),
            ("ACL", "User:slow", {"rules": [rule("All", "slow-", pattern="prefix")]})][:2 + kafka.authorizer]
    for entity in user:
        kafka.set(*entity)
    kafka.wait("the password", lambda: "id" in kafka.probe("--describe", {}, login))

    def create_the_rest():
        found = kafka.describe("Topic", *names)
        changes = [{"kind": "Topic", "name": name, "wanted": {"partitions": 4}} for name in names if name not in found]
        errors.extend(outcome for outcome in kafka.probe("--change", changes, login) if "error" in outcome)
        return not changes

    kafka.wait("all topics", create_the_rest)
    assert any("THROTTLING_QUOTA_EXCEEDED" in outcome["error"] for outcome in errors), errors
    same([outcome for outcome in errors if "invalid" in outcome], [])
    same([body["partitions"] for body in kafka.describe("Topic", *names).values()], [4] * len(names))
    kafka.change("Topic", dict.fromkeys(names))
    for kind, name, _ in user:
        kafka.set(kind, name, None)


def test_a_view_covers_every_broker(kafka):
    kafka.set("Topic", "viewed", {"replicas": kafka.count})
    view, brokers = kafka.probe("--loggers", {}), {str(node) for node in range(kafka.count)}
    for part in view["brokers"], view["configs"], view["loggers"], view["partitions"]["hosted"]:
        same(set(part), brokers)
    same((view["read"]["0"]["log.retention.ms"], "quorum" in view), ("86400000", not kafka.zookeeper))


def test_a_replica_moves_only_to_a_log_directory_of_its_broker(kafka):
    kafka.set("Topic", "on-disk", {"partitions": 1, "replicas": kafka.count})
    kafka.produce("on-disk", "record\n")
    broker = kafka.probe("--request=DescribeCluster", {})["brokers"][0]["broker_id"]

    def move(path):
        wanted = {"scope": f"directory/{broker}", "key": "on-disk-0", "value": str(path)}
        return kafka.probe("--change", [{"kind": "Setting", "name": "move", "wanted": wanted}])[0]

    assert "error" in move(kafka.folder / "unknown")
    kafka.wait("the replica", lambda: "error" not in move(kafka.folder / f"data-{broker}"))
