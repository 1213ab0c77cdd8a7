import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.quota.*;
import org.apache.kafka.common.serialization.*;

/**
 * The clients of applications.sh, in one JVM. The argument is a directory with the file NAME.properties for each application. A line
 * of the input is a request: a verb, an application and more. Each request gets one line of output.
 */
public class Applications {
    static final int PAUSE_MS = 300, WRITES_PER_LOGIN = 40;
    static final Map<String, Admin> admins = new HashMap<>();
    static String directory;

    static Properties settings(String name) throws IOException {
        var settings = new Properties();
        try (var file = new FileReader(directory + "/" + name + ".properties")) {
            settings.load(file);
        }
        settings.put("enable.metrics.push", "false");
        settings.put("metric.reporters", "");
        return settings;
    }

    /** An idempotent producer would end at its first refusal, and count no more. */
    static Producer<String, String> producer(String name) throws IOException {
        var settings = settings(name);
        settings.put("enable.idempotence", "false");
        settings.put("max.block.ms", "120000");
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    static String outcome(Callable<?> attempt) {
        try {
            attempt.call();
            return "accepted";
        } catch (Exception e) {
            var cause = e instanceof ExecutionException ? e.getCause() : e;
            if (cause instanceof AuthorizationException) return "denied";
            if (cause instanceof AuthenticationException) return "locked-out";
            return "failed:" + cause.getClass().getSimpleName();
        }
    }

    /** Writes to each partition in turn, and logs in again now and then. NAME.writes gets the time, partition and outcome of each write. */
    static Void write(String name, String topic, int partitions) throws Exception {
        try (var log = new PrintStream(directory + "/" + name + ".writes")) {
            for (int sent = 0; ; )
                try (var producer = producer(name)) {
                    do {
                        var message = new ProducerRecord<String, String>(topic, sent % partitions, null, name + sent);
                        var outcome = outcome(() -> producer.send(message).get());
                        log.println(String.format("%tT %d %s", new Date(), message.partition(), outcome));
                        Thread.sleep(PAUSE_MS);
                    } while (++sent % WRITES_PER_LOGIN != 0);
                }
        }
    }

    /** A new consumer knows only this broker, which checks the login and the right to see the topic. */
    static String visit(String name, String topic, String broker) throws IOException {
        var settings = settings(name);
        settings.put("bootstrap.servers", broker);
        settings.put("allow.auto.create.topics", "false");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            return outcome(() -> consumer.partitionsFor(topic, Duration.ofSeconds(30)));
        }
    }

    static Admin admin(String name) throws IOException {
        if (!admins.containsKey(name)) admins.put(name, Admin.create(settings(name)));
        return admins.get(name);
    }

    static Config config(String name, String topic) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin(name).describeConfigs(List.of(resource)).all().get().get(resource);
    }

    /** Only those that the topic sets itself. */
    static String options(String name, String topic) throws Exception {
        var own = config(name, topic).entries().stream().filter(option -> option.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
        return String.join(" ", own.map(option -> option.name() + "=" + option.value()).sorted().toList());
    }

    static void set(String name, String topic, String option, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(option, value), AlterConfigOp.OpType.SET);
        admin(name).incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change))).all().get();
    }

    static String quotas(String name) throws Exception {
        var quotas = admin(name).describeClientQuotas(ClientQuotaFilter.all()).entities().get();
        return String.join(" ", quotas.entrySet().stream().map(quota -> quota.getKey().entries() + " " + new TreeMap<>(quota.getValue())).toList());
    }

    static String answer(String[] words) throws Exception {
        switch (words[0]) {
            case "write":
                new Thread(new FutureTask<>(() -> write(words[1], words[2], Integer.parseInt(words[3])))).start();
                return "";
            case "visit":
                var outcomes = new ArrayList<String>();
                for (var broker : words[3].split(",")) outcomes.add(visit(words[1], words[2], broker));
                return String.join(" ", outcomes);
            case "send":
                try (var producer = producer(words[1])) {
                    return outcome(() -> producer.send(new ProducerRecord<>(words[2], words[1])).get());
                }
            case "create":
                admin(words[1]).createTopics(List.of(new NewTopic(words[2], Integer.parseInt(words[3]), (short) 1))).all().get();
                return "";
            case "delete":
                admin(words[1]).deleteTopics(List.of(words[2])).all().get();
                return "";
            case "set":
                set(words[1], words[2], words[3], words[4]);
                return "";
            case "options":
                return options(words[1], words[2]);
            case "quotas":
                return quotas(words[1]);
            default:
                throw new IllegalArgumentException("there is no verb " + words[0]);
        }
    }

    public static void main(String[] arguments) throws Exception {
        directory = arguments[0];
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            try {
                System.out.println("ok " + answer(line.split(" ")));
            } catch (Exception e) {
                System.out.println("error " + (e + ", " + e.getCause()).replace('\n', ' '));
            }
        }
        System.exit(0);
    }
}
