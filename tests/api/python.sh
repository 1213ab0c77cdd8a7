#!/bin/bash
# Python's typed client of Kubernetes against the TLS listener on loopback. It sends no kind, and refuses answers that lack a
# required field.
# level: ci
. "$(dirname "$0")/lib.sh"

typed() { # PYTHON
        /usr/bin/python3 -c "from kubernetes import client, config, watch
api = config.new_client_from_config('edit.kubeconfig')
core, meta = client.CoreV1Api(api), client.V1ObjectMeta(name='typed')
$1"
}

set_up "Python's client" downloading "$MILLRACE_REPOSITORY/packaging/dependencies" pyclient
check "the daemon starts" start_daemon || bail "no daemon"
set_up "a kubeconfig" millctl kubeconfig edit --role edit
check "Python's client reads the versions, groups and resources" typed "
assert client.CoreApi(api).get_api_versions().versions == ['v1']
assert 'kafka.strimzi.io' in [group.name for group in client.ApisApi(api).get_api_versions().groups]
assert 'secrets' in [resource.name for resource in core.get_api_resources().resources]
assert client.VersionApi(api).get_code().major == '1'"
check "Python's client creates, replaces and deletes a Secret" typed "
assert core.create_namespaced_secret('default', client.V1Secret(metadata=meta, string_data={'a': 'b'})).data == {'a': 'Yg=='}
core.replace_namespaced_secret('typed', 'default', client.V1Secret(metadata=meta, string_data={'a': 'c'}))
assert core.read_namespaced_secret('typed', 'default').data == {'a': 'Yw=='}
core.delete_namespaced_secret('typed', 'default')"
check "Python's client creates, patches and lists a ConfigMap" typed "
core.create_namespaced_config_map('default', client.V1ConfigMap(metadata=meta, data={'a': 'b'}))
core.patch_namespaced_config_map('typed', 'default', client.V1ConfigMap(data={'c': 'd'}))
assert [one.data for one in core.list_namespaced_config_map('default').items] == [{'a': 'b', 'c': 'd'}]"
check "Python's client watches ConfigMaps" typed "
events = watch.Watch().stream(core.list_namespaced_config_map, 'default', timeout_seconds=1)
assert [(event['type'], event['object'].metadata.name) for event in events] == [('ADDED', 'typed')]"
check "a watch with bookmarks gets an expired version as an event, as from Kubernetes" typed "
import json
line, = core.list_namespaced_secret('default', watch=True, allow_watch_bookmarks=True, resource_version='1', _preload_content=False)
assert line.endswith(b'\n') and json.loads(line)['type'] == 'ERROR' and json.loads(line)['object']['code'] == 410"
