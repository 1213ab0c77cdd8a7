import com.sun.net.httpserver.HttpServer;
import java.io.FileReader;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

/** The clients of large.sh, in one JVM. Arguments: a file of properties, and the number of partitions. A request's path is the verb. */
public class Load {
    // Messages are large, because two processors manage only about 250 appends a second at this size.
    static final int BYTES = 125_000, PER_SECOND = 16, PER_TOPIC = 100, OFFSET = 1;
    static final Properties login = new Properties();
    static final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    static final AtomicLong failed = new AtomicLong(), slowest = new AtomicLong(), deletedTopics = new AtomicLong();
    static final ScheduledExecutorService timers = Executors.newScheduledThreadPool(2);
    static List<TopicPartition> partitions;
    static Producer<byte[], byte[]> producer;
    static Admin admin;
    static int sent;

    /** Sends the next numbered messages, to each partition in turn. */
    static void send(int count) {
        while (count-- > 0) {
            int number = sent++;
            long start = System.nanoTime();
            var to = partitions.get(number % partitions.size());
            var value = ByteBuffer.allocate(BYTES).putInt(number).array();
            producer.send(new ProducerRecord<>(to.topic(), to.partition(), null, value), (where, error) -> {
                slowest.accumulateAndGet((System.nanoTime() - start) / 1_000_000, Math::max);
                if (error == null) acknowledged.add(number);
                else if (failed.incrementAndGet() <= 10) System.err.println(error);
            });
        }
    }

    static List<String> topics() {
        return partitions.stream().map(TopicPartition::topic).distinct().toList();
    }

    /** Creates the topics, fills them, and commits an offset of one group for each partition. */
    static String fill() throws Exception {
        for (var topic : topics()) admin.createTopics(List.of(new NewTopic(topic, PER_TOPIC, (short) 3))).all().get();
        while (sent < partitions.size()) {
            send(PER_TOPIC);
            producer.flush();
        }
        var commits = new ArrayDeque<KafkaFuture<Void>>();
        for (var partition : partitions) {
            commits.add(admin.alterConsumerGroupOffsets("group-" + partition, Map.of(partition, new OffsetAndMetadata(OFFSET))).all());
            if (commits.size() > 50) commits.remove().get();
        }
        for (var commit : commits) commit.get();
        return writes();
    }

    /** Keeps writing, while other topics come and go. */
    static String start() {
        var number = new AtomicInteger();
        timers.scheduleAtFixedRate(() -> send(PER_SECOND / 2), 0, 500, TimeUnit.MILLISECONDS);
        timers.scheduleAtFixedRate(() -> {
            admin.deleteTopics(List.of("temporary-" + number.get())).all().thenApply(none -> deletedTopics.incrementAndGet());
            admin.createTopics(List.of(new NewTopic("temporary-" + number.incrementAndGet(), 3, (short) 3)));
        }, 0, 20, TimeUnit.SECONDS);
        return "";
    }

    /** The failed writes and the seconds of the slowest, since the last call. */
    static String writes() {
        producer.flush();
        return failed.getAndSet(0) + " " + slowest.getAndSet(0) / 1000.0;
    }

    static Stream<TopicPartitionInfo> describe() throws Exception {
        return admin.describeTopics(topics()).allTopicNames().get().values().stream().flatMap(topic -> topic.partitions().stream());
    }

    /** Ends the load, and reads all messages and offsets. */
    static String verify() throws Exception {
        timers.shutdown();
        timers.awaitTermination(5, TimeUnit.MINUTES);
        producer.close();
        var missing = new HashSet<>(acknowledged);
        try (var consumer = new KafkaConsumer<>(login, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            for (var last : consumer.endOffsets(partitions).entrySet())
                while (consumer.position(last.getKey()) < last.getValue())
                    consumer.poll(Duration.ofSeconds(1)).forEach(message -> missing.remove(ByteBuffer.wrap(message.value()).getInt()));
        }
        if (!missing.isEmpty()) throw new IllegalStateException(missing.size() + " messages are lost");
        var offsets = admin.listConsumerGroupOffsets(partitions.stream()
                .collect(Collectors.toMap(one -> "group-" + one, one -> new ListConsumerGroupOffsetsSpec()))).all().get();
        for (var partition : partitions)
            if (offsets.get("group-" + partition).get(partition).offset() != OFFSET) throw new IllegalStateException("the offset of " + partition);
        return acknowledged.size() + " messages and " + offsets.size() + " groups were read; " + deletedTopics + " topics came and went";
    }

    static Object answer(String verb) throws Exception {
        return switch (verb) {
            case "/brokers" -> admin.describeCluster().nodes().get().size();
            case "/fill" -> fill();
            case "/start" -> start();
            case "/writes" -> writes();
            case "/lagging" -> describe().filter(one -> one.isr().size() < one.replicas().size()).count();
            case "/unpreferred" -> describe().filter(one -> one.leader() == null || one.leader().id() != one.replicas().get(0).id()).count();
            case "/replicas" -> describe().flatMap(one -> one.replicas().stream()).collect(Collectors.groupingBy(Node::id, Collectors.counting()));
            case "/elect" -> admin.electLeaders(ElectionType.PREFERRED, null).partitions().get().size();
            case "/verify" -> verify();
            default -> throw new IllegalArgumentException(verb);
        };
    }

    public static void main(String[] arguments) throws Exception {
        login.load(new FileReader(arguments[0]));
        partitions = IntStream.range(0, Integer.parseInt(arguments[1])).mapToObj(i -> new TopicPartition("load-" + i / PER_TOPIC, i % PER_TOPIC)).toList();
        admin = Admin.create(login);
        producer = new KafkaProducer<>(login, new ByteArraySerializer(), new ByteArraySerializer());
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 8080), 0);
        server.createContext("/", exchange -> {
            Object text;
            try {
                text = answer(exchange.getRequestURI().getPath());
            } catch (Exception e) {
                text = e;
            }
            exchange.sendResponseHeaders(text instanceof Exception ? 500 : 200, 0);
            exchange.getResponseBody().write((text + "\n").getBytes());
            exchange.close();
        });
        server.start();
    }
}
