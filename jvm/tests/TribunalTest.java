import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import tribunal.Tribunal;
import tribunal.Tribunal.Recorder;
import tribunal.Tribunal.Verdict;

/** Tests of Tribunal.java. `test` runs them. An argument names the only test to run. */
class TribunalTest {
    interface Test {
        void run() throws Exception;
    }

    public static void main(String[] names) throws Exception {
        var tests = new LinkedHashMap<String, Test>();
        tests.put("a good map passes", TribunalTest::goodMap);
        tests.put("a stale read fails", TribunalTest::staleRead);
        tests.put("a lost update fails", TribunalTest::lostUpdate);
        tests.put("a timeout is unknown, and its client goes on as a new process", TribunalTest::timeout);
        tests.put("only a session keeps its order across a timeout", TribunalTest::session);
        tests.put("a name is one process", TribunalTest::sessionNames);
        tests.put("a refused call had no effect", TribunalTest::refused);
        tests.put("a lock may be refused, and end with its lease or its holder", TribunalTest::locks);
        tests.put("a version says which write a read saw", TribunalTest::versions);
        tests.put("a pass prints its warnings", TribunalTest::warnings);
        tests.put("a call may end in another thread", TribunalTest::asynchronous);
        tests.put("a client does one thing at a time", TribunalTest::oneThing);
        tests.put("values are written as JSON", TribunalTest::values);
        tests.put("tribunal reads the same values", TribunalTest::valuesAreRead);
        tests.put("values without a form are refused", TribunalTest::refusedValues);
        tests.put("a refused result fails the check", TribunalTest::refusedResult);
        tests.put("different decimals are never the same double", TribunalTest::decimals);
        tests.put("equal sets are recorded the same", TribunalTest::sets);
        tests.put("equal sets and maps are recorded the same at any depth", TribunalTest::nestedCollections);
        tests.put("a call that nobody ends is a warning", TribunalTest::openCalls);
        tests.put("drawn runs get the answer of the program", DrawnRuns::playAll);
        tests.put("tribunal.toml cannot make a test pass", TribunalTest::config);
        tests.put("there is no verdict on nothing", TribunalTest::nothing);
        tests.put("a check without time is unknown", TribunalTest::unknown);
        tests.put("a check can be interrupted", TribunalTest::interrupted);
        if (names.length == 0) {
            for (var test : tests.entrySet()) {
                test.getValue().run();
                System.out.println("ok: " + test.getKey());
            }
        } else if (names[0].equals("frozen")) {
            frozenClock();
            System.out.println("ok: calls keep their order while the clock stands still");
        } else {
            missingProgram();
            System.out.println("ok: a missing program is told");
        }
    }

    /** For a copy of Tribunal.java whose clock stands still. */
    static void frozenClock() throws Exception {
        for (boolean overlaps : List.of(true, false)) {
            var recorder = new Recorder();
            recorder.run("write", "x", 1, () -> {});
            var write = recorder.start("write", "x", 2);
            if (!overlaps) {
                write.ok();
            }
            recorder.client().call("read", "x", () -> 1);
            if (overlaps) {
                write.ok();
            }
            recorder.call("read", "x", () -> 2);
            equal(overlaps ? Verdict.CONSISTENT : Verdict.VIOLATED, Tribunal.result(recorder).verdict());
        }
        locks();
    }

    static void locks() throws Exception {
        equal(Verdict.CONSISTENT, takeOver(Duration.ZERO, false, 8));
        equal(Verdict.CONSISTENT, takeOver(Duration.ofHours(1), true, 8));
        equal(Verdict.VIOLATED, takeOver(Duration.ofHours(1), false, 8));
        equal(Verdict.VIOLATED, takeOver(Duration.ZERO, false, 7));
    }

    /** Bob is refused a lock, and then gets it although Ann has not released it. */
    static Verdict takeOver(Duration lease, boolean crashes, int fence) {
        var recorder = new Recorder();
        Recorder ann = recorder.session("ann");
        Recorder bob = recorder.session("bob");

        ann.start("acquire", null, "L").lease(lease).with("fence", 7).ok();
        ann.run("write", "x", 1, () -> {});
        ann.call("read", "x", () -> 1);
        bob.call("acquire", null, "L", () -> false);
        if (crashes) {
            ann.crash();
        }
        bob.start("acquire", null, "L").with("fence", fence).ok();
        bob.call("read", "x", () -> null);
        return Tribunal.result(recorder, "--model", "release").verdict();
    }

    static void versions() throws Exception {
        equal(Verdict.CONSISTENT, readAt(new Recorder().withSparseVersions(), 20, "client-centric"));
        equal(Verdict.VIOLATED, readAt(new Recorder().withSparseVersions(), 10, "client-centric"));
        equal(Verdict.VIOLATED, readAt(new Recorder().withVersions(), 20, "linearizable"));
    }

    /** Ann writes one value at the versions 10 and 20, and reads it. */
    static Verdict readAt(Recorder recorder, int version, String model) {
        Recorder ann = recorder.session("ann");
        ann.start("write", "x", 1).with("version", 10).ok();
        ann.start("write", "x", 1).with("version", 20).ok();
        ann.start("read", "x").with("version", version).ok(1);
        return Tribunal.result(recorder, "--model", model).verdict();
    }

    static void warnings() throws Exception {
        var recorder = new Recorder();
        recorder.start("write", "x", 1).fail();
        recorder.call("read", "x", () -> null);

        contains(thrown(AssertionError.class, () -> Tribunal.check(recorder)).getMessage(), "[untested]");
        Tribunal.check(recorder, "--allow=untested");

        var tested = good();
        var write = tested.client().start("write", "x", 2);
        tested.call("read", "x", () -> 2);
        write.ok();
        var folder = Files.createTempDirectory("tribunal-test-");
        tested.save(folder.resolve("a.jsonl"));
        equal("", stderrOf(() -> Tribunal.check(folder)));

        tested.save(Files.createDirectory(folder.resolve("more")).resolve("b.jsonl"));
        contains(thrown(AssertionError.class, () -> Tribunal.check(folder)).getMessage(), "[skipped-files]");
    }

    static String stderrOf(Test test) throws Exception {
        var printed = new ByteArrayOutputStream();
        PrintStream stderr = System.err;
        System.setErr(new PrintStream(printed));
        try {
            test.run();
        } finally {
            System.setErr(stderr);
        }
        return printed.toString();
    }

    static void openCalls() {
        var recorder = good();
        var call = recorder.client().start("write", "y", 1);
        var failure = thrown(AssertionError.class, () -> Tribunal.check(recorder));
        contains(failure.getMessage(), "[open-calls]");

        call.close();
        Tribunal.check(recorder);
    }

    /** Threads on a real concurrent map. Each value is written once. */
    static void goodMap() throws Exception {
        var map = new ConcurrentHashMap<String, Integer>();
        var recorder = new Recorder();
        inThreads(4, thread -> {
            for (int i = 0; i < 500; i++) {
                String key = "k" + i % 3;
                int value = thread * 500 + i;
                switch (i % 4) {
                    case 0 -> recorder.run("write", key, value, () -> map.put(key, value));
                    case 1 -> {
                        Integer seen = recorder.call("read", key, () -> map.get(key));
                        if (seen != null) {
                            recorder.call("cas", key, List.of(seen, value), () -> map.replace(key, seen, value));
                        }
                    }
                    case 2 -> recorder.run("delete", key, () -> map.remove(key));
                    default -> recorder.call("read", key, () -> map.get(key));
                }
            }
        });
        Tribunal.check(recorder);
        Tribunal.check(recorder, "--model", "sequential", "--spec=register", "--timeout", "50s", "--require-ops", "2000");
        equal(4, processes(recorder).size());
    }

    /** A cache that is never invalidated: the second read is certain to be stale. */
    static void staleRead() throws Exception {
        var map = new ConcurrentHashMap<String, Integer>();
        var cache = new ConcurrentHashMap<String, Integer>();
        var recorder = new Recorder();
        for (int value = 1; value <= 2; value++) {
            int written = value;
            inThreads(1, thread -> recorder.run("write", "x", written, () -> map.put("x", written)));
            inThreads(1, thread -> recorder.call("read", "x", () -> cache.computeIfAbsent("x", map::get)));
        }
        String message = thrown(AssertionError.class, () -> Tribunal.check(recorder)).getMessage();
        contains(message, "VIOLATED");
        contains(message, "read 1 from x");
        var history = Path.of(message.substring(message.lastIndexOf("history: ") + 9).strip());
        equal(5, Files.readAllLines(history).size());
        equal(Verdict.VIOLATED, Tribunal.result(history).verdict());
        contains(thrown(AssertionError.class, () -> Tribunal.check(history)).getMessage(), "VIOLATED");
        // A weaker model accepts this history, because the order of each process allows it.
        Tribunal.check(recorder, "--model", "sequential", "--allow=untested");
        Files.delete(history);
    }

    /** Two clients read before either of them writes. */
    static void lostUpdate() throws Exception {
        var counter = new AtomicLong();
        var haveRead = new CyclicBarrier(2);
        var recorder = new Recorder();
        inThreads(2, thread -> recorder.call("inc", "hits", 1, () -> {
            long before = counter.get();
            haveRead.await(10, TimeUnit.SECONDS);
            counter.set(before + 1);
            return before + 1;
        }));
        var result = Tribunal.result(recorder);
        equal(Verdict.VIOLATED, result.verdict());
        contains(result.report(), "hits");
    }

    static void timeout() throws Exception {
        var recorder = new Recorder();
        recorder.run("write", "x", 1, () -> {});
        thrown(TimeoutException.class, () -> recorder.run("write", "x", 2, () -> {
            throw new TimeoutException();
        }));
        recorder.call("read", "x", () -> 2);
        thrown(TimeoutException.class, () -> recorder.call("read", "x", () -> {
            throw new TimeoutException();
        }));
        recorder.call("read", "x", () -> 2);
        var lines = lines(recorder);
        equal(5, lines.size());
        matches(lines.get(0), "\\{\"process\":0,\"f\":\"write\",\"key\":\"x\",\"value\":1,"
                + "\"start\":\\d+,\"end\":\\d+,\"outcome\":\"ok\"\\}");
        matches(lines.get(1), "\\{\"process\":0,.*\"value\":2,\"start\":\\d+,\"outcome\":\"info\"\\}");
        matches(lines.get(2), "\\{\"process\":1,\"f\":\"read\",\"key\":\"x\",\"result\":2,.*\"outcome\":\"ok\"\\}");
        matches(lines.get(3), "\\{\"process\":1,.*\"outcome\":\"info\"\\}");
        matches(lines.get(4), "\\{\"process\":2,.*");
        Tribunal.check(recorder);
    }

    static void session() throws Exception {
        equal(Verdict.VIOLATED, readAfterTimeout(new Recorder().session("ann"), null));
        equal(Verdict.CONSISTENT, readAfterTimeout(new Recorder().client(), null));
        // The write that timed out may or may not have taken effect.
        equal(Verdict.CONSISTENT, readAfterTimeout(new Recorder().session("ann"), 1));
        equal(Verdict.CONSISTENT, readAfterTimeout(new Recorder().session("ann"), 2));
    }

    static Verdict readAfterTimeout(Recorder client, Integer value) throws Exception {
        client.run("write", "x", 1, () -> {});
        thrown(TimeoutException.class, () -> client.run("write", "x", 2, () -> {
            throw new TimeoutException();
        }));
        client.call("read", "x", () -> value);

        return Tribunal.result(client, "--model", "read-your-writes", "--allow=untested", "--allow=split-clients").verdict();
    }

    static void sessionNames() throws Exception {
        var recorder = new Recorder();
        var call = recorder.session("0").start("write", "x", 1);
        thrown(IllegalStateException.class, () -> recorder.client().session("0").start("read", "x"));
        call.close();

        inThreads(1, thread -> recorder.session("0").run("write", "x", 2, () -> {}));
        recorder.run("write", "x", 3, () -> {});

        var lines = lines(recorder);
        contains(lines.get(0), "{\"process\":\"0\",");
        contains(lines.get(1), "{\"process\":\"0\",");
        contains(lines.get(2), "{\"process\":0,");
    }

    static void refused() throws Exception {
        var recorder = new Recorder(ConnectException.class);
        recorder.run("write", "x", 1, () -> {});
        thrown(ConnectException.class, () -> recorder.run("write", "x", 2, () -> {
            throw new ConnectException();
        }));
        try (var call = recorder.start("write", "x", 3)) {
            call.fail();
        }
        recorder.call("read", "x", () -> 1);
        equal(1, processes(recorder).size());
        Tribunal.check(recorder);
        // A read of the value of a refused write is a violation.
        recorder.call("read", "x", () -> 2);
        violated(recorder);
    }

    static void asynchronous() throws Exception {
        var recorder = new Recorder();
        var one = recorder.client().start("write", "x", 1);
        var other = recorder.client().start("read", "x");
        try (var forgotten = recorder.start("write", "x", 2)) {
            forgotten.with("replica", "r1");
        }
        inThreads(1, thread -> {
            other.ok(1);
            one.ok();
        });
        var lines = lines(recorder);
        equal(3, processes(recorder).size());
        contains(lines.get(1), "\"result\":1");
        matches(lines.get(2), ".*\"replica\":\"r1\".*\"outcome\":\"info\"\\}");
        Tribunal.check(recorder, "--allow=untested");
        // A call that is still running when the history is saved may have had its effect.
        recorder.start("write", "x", 3);
        recorder.client().call("read", "x", () -> 3);
        Tribunal.check(recorder, "--allow=untested", "--allow=open-calls");
    }

    static void oneThing() throws Exception {
        var recorder = new Recorder();
        var call = recorder.start("read", "x");
        thrown(IllegalStateException.class, () -> recorder.run("write", "x", 1, () -> {}));
        call.ok(null);
        thrown(IllegalStateException.class, call::ok);
        recorder.run("write", "x", 1, () -> {});
        equal(2, lines(recorder).size());
    }

    enum Colour { RED }

    /** Java values, and the JSON that they must become. */
    static Map<Object, String> forms() {
        var forms = new LinkedHashMap<Object, String>();
        forms.put("plain", "\"plain\"");
        forms.put("\"quoted\" \\ back", "\"\\\"quoted\\\" \\\\ back\"");
        forms.put("a\nb\tc\r\0\u001f\u007f", "\"a\\u000ab\\u0009c\\u000d\\u0000\\u001f\u007f\"");
        forms.put("\u00e9 \u4e2d \u2028 \ud83d\ude00", "\"\u00e9 \u4e2d \u2028 \ud83d\ude00\"");
        forms.put("cut \ud83d", "\"cut \ufffdd83d\"");
        forms.put("\ude00\ud83d", "\"\ufffdde00\ufffdd83d\"");
        forms.put("\ufffdd83d", "\"\ufffdfffdd83d\"");
        forms.put(9007199254740993L, "9007199254740993");
        forms.put(Long.MIN_VALUE, "-9223372036854775808");
        forms.put(new BigInteger("123456789012345678901234567890"), "123456789012345678901234567890");
        forms.put(new BigDecimal("0.10"), "0.10");
        forms.put(1e-7, "1.0E-7");
        forms.put(0.5f, "0.5");
        forms.put(true, "true");
        forms.put('c', "\"c\"");
        forms.put(Colour.RED, "\"RED\"");
        forms.put(Optional.empty(), "null");
        forms.put(Optional.of(3), "3");
        forms.put("h\u00e9".getBytes(StandardCharsets.UTF_8), "\"h\u00e9\"");
        forms.put(new byte[] {(byte) 0xff, 1}, "[-1,1]");
        forms.put(new int[] {1, 2}, "[1,2]");
        forms.put(new Object[0], "[]");
        forms.put(Arrays.asList(1, null, List.of("a")), "[1,null,[\"a\"]]");
        forms.put(Map.of(), "{}");
        forms.put(Map.of(5, List.of()), "{\"5\":[]}");
        forms.put(Map.of("a\"", Map.of("b", 1)), "{\"a\\\"\":{\"b\":1}}");
        return forms;
    }

    static void values() throws Exception {
        for (var form : forms().entrySet()) {
            var recorder = new Recorder();
            recorder.run("write", form.getKey(), form.getKey(), () -> {});
            recorder.run("write", null, null, () -> {});
            contains(lines(recorder).get(0), ",\"key\":" + form.getValue() + ",\"value\":" + form.getValue() + ",\"start\":");
            contains(lines(recorder).get(1), "\"f\":\"write\",\"value\":null,\"start\":");
        }
        var list = new ArrayList<>(List.of(1));
        var recorder = new Recorder();
        recorder.run("write", "x", list, () -> list.add(2));
        contains(lines(recorder).get(0), "\"value\":[1],");
    }

    /** The program distinguishes each of these values from the next one, and treats it as equal to itself. */
    static void valuesAreRead() throws Exception {
        Object before = "before";
        for (Object value : forms().keySet()) {
            var recorder = new Recorder();
            for (Object written : new Object[] {before, value}) {
                recorder.run("write", "x", written, () -> {});
                recorder.call("read", "x", () -> written);
            }
            Tribunal.check(recorder);
            Object stale = before;
            recorder.call("read", "x", () -> stale);
            violated(recorder);
            before = value;
        }
    }

    enum Masked {
        ONE, OTHER;

        @Override
        public String toString() {
            return "***";
        }
    }

    /** Values that cannot be recorded faithfully, in each kind of container. */
    static List<Object> lossyValues() {
        var cyclic = new ArrayList<Object>();
        cyclic.add(cyclic);
        var sum = new DoubleAdder();
        sum.add(Double.NaN);

        List<Object> values = List.of(
                Double.NaN, Float.NEGATIVE_INFINITY, sum, new Object(), Masked.ONE, cyclic,
                new BigDecimal("0.10000000000000000001"), new BigDecimal("1e-400"), new BigDecimal("1e400"),
                Map.of(1, "a", "1", "b"), Map.of(Colour.RED, 1, "RED", 2), Map.of(new byte[] {'a'}, 1, "a", 2));
        List<UnaryOperator<Object>> wrappers = List.of(
                value -> value, value -> List.of(0, value), value -> new Object[] {value}, Optional::of,
                Collections::singleton, value -> Map.of("k", value), value -> Collections.singletonMap(value, 1));

        var all = new ArrayList<Object>();
        for (Object value : values) {
            wrappers.forEach(wrapper -> all.add(wrapper.apply(value)));
        }
        return all;
    }

    /** An executor swallows the exception of a task that nobody waits for. */
    static void refusedResult() throws Exception {
        var recorder = good();
        thrown(IllegalArgumentException.class, () -> recorder.client().call("read", "x", Object::new));
        contains(thrown(AssertionError.class, () -> Tribunal.check(recorder)).getMessage(), "Object cannot be recorded");

        var saved = Files.createTempFile("tribunal-test-", ".jsonl");
        recorder.save(saved);
        contains(thrown(AssertionError.class, () -> Tribunal.check(saved)).getMessage(), "no verdict");
    }

    static void decimals() {
        var random = new Random(1);
        for (int round = 0; round < 2000; round++) {
            var digits = new BigInteger(1 + random.nextInt(80), random);
            int scale = 1 + random.nextInt(30);
            var one = new BigDecimal(digits, scale);
            var next = new BigDecimal(digits.add(BigInteger.ONE), scale);

            if (one.precision() <= 15) {
                equal(true, isRecorded(one));
            }
            if (one.doubleValue() == next.doubleValue()) {
                equal(false, isRecorded(one) && isRecorded(next));
            }
            equal(true, isRecorded(one.doubleValue()) && isRecorded(one.floatValue()));
        }
    }

    static boolean isRecorded(Object value) {
        try {
            new Recorder().start("write", "x", value).ok();
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    static void sets() throws Exception {
        var random = new Random(1);
        var recorder = new Recorder();
        for (int round = 0; round < 100; round++) {
            var elements = random.ints(8, -1000, 1000).boxed().toList();
            var larger = new HashSet<Integer>(1024);
            larger.addAll(elements);

            recorder.run("write", "x", new HashSet<>(elements), () -> {});
            recorder.call("read", "x", () -> larger);
            recorder.call("read", "x", () -> Set.copyOf(elements));
        }
        Tribunal.check(recorder, "--spec", "register");

        equal("[-10,-1,0.5,9,10]", recorded(new LinkedHashSet<>(List.of(10, -1, 9, 0.5, -10))));
        equal("[\"a\",\"a b\",\"b\"]", recorded(new TreeSet<>(List.of("a", "a b", "b")).descendingSet()));
    }

    static void nestedCollections() throws Exception {
        var random = new Random(1);
        var values = new HashMap<String, Object>();
        for (int seed = 0; seed < 300; seed++) {
            Object one = collection(new Random(seed), random, 3);
            Object other = collection(new Random(seed), random, 3);
            equal(one, other);

            String json = recorded(one);
            equal(json, recorded(other));
            equal(one, values.computeIfAbsent(json, first -> one));
        }
    }

    /** Nested sets and maps. The content decides what they equal, and the order how they iterate. */
    static Object collection(Random content, Random order, int depth) {
        if (depth == 0) {
            return List.of(-1, 9, 10, 0.5, "a", "a b", "B", true).get(content.nextInt(8));
        }

        var entries = new HashMap<Object, Object>();
        for (int i = 1 + content.nextInt(3); i > 0; i--) {
            Object key = collection(content, order, content.nextInt(depth));
            entries.put(key, collection(content, order, depth - 1));
        }

        var keys = new ArrayList<>(entries.keySet());
        Collections.shuffle(keys, order);
        var map = new LinkedHashMap<Object, Object>();
        keys.forEach(key -> map.put(key, entries.get(key)));

        if (content.nextBoolean()) {
            return order.nextBoolean() ? map : entries;
        }
        return List.of(map.keySet(), new CopyOnWriteArraySet<>(keys), Set.copyOf(keys)).get(order.nextInt(3));
    }

    /** The JSON of a value in a history. */
    static String recorded(Object value) throws IOException {
        var recorder = new Recorder();
        recorder.run("write", null, value, () -> {});
        String line = lines(recorder).get(0);
        return line.substring(line.indexOf("\"value\":") + 8, line.lastIndexOf(",\"start\":"));
    }

    static void config() throws Exception {
        var stale = good();
        stale.call("read", "x", () -> null);

        var file = Files.createTempFile("tribunal-test-", ".toml");
        for (String setting : List.of("unknown = 'warn'", "shard = '1/2'", "shard = '2/2'")) {
            Files.writeString(file, "[check]\n" + setting + "\n");
            equal(Verdict.UNKNOWN, Tribunal.result(good(), "--config=" + file, "--memory=1MB").verdict());
            equal(Verdict.VIOLATED, Tribunal.result(stale, "--config=" + file).verdict());
        }
    }

    static void refusedValues() throws Exception {
        for (Object value : lossyValues()) {
            var recorder = new Recorder();
            var refused = thrown(IllegalArgumentException.class, () -> recorder.run("write", "x", value, () -> {
                throw new IllegalStateException("the call must not happen");
            }));
            contains(refused.getMessage(), "cannot be recorded");
            equal(0, lines(recorder).size());
            // A call with such a result has happened. The client can go on.
            thrown(IllegalArgumentException.class, () -> recorder.call("read", "x", () -> value));
            recorder.run("write", "x", 1, () -> {});
            equal(2, lines(recorder).size());
        }
    }

    static void nothing() throws Exception {
        contains(thrown(AssertionError.class, () -> Tribunal.check(new Recorder())).getMessage(), "no operations");
        var writes = new Recorder();
        writes.run("write", "x", 1, () -> {});
        contains(thrown(AssertionError.class, () -> Tribunal.result(writes)).getMessage(), "inconclusive");
        var unreadable = new Recorder();
        unreadable.run("frobnicate", "x", 1, () -> {});
        contains(thrown(AssertionError.class, () -> Tribunal.check(unreadable)).getMessage(), "frobnicate");
        contains(
                thrown(AssertionError.class, () -> Tribunal.check(good(), "--model", "perfect")).getMessage(), "perfect");
        thrown(AssertionError.class, () -> Tribunal.check(Path.of("no such file")));
    }

    static void unknown() throws Exception {
        var result = Tribunal.result(good(), "--memory", "1MB");
        equal(Verdict.UNKNOWN, result.verdict());
        contains(result.report(), "UNKNOWN");
        var failure = thrown(AssertionError.class, () -> Tribunal.check(good(), "--memory", "1MB"));
        contains(failure.getMessage(), "UNKNOWN");
    }

    static void interrupted() throws Exception {
        // Nobody writes into this pipe, so the program would wait for ever.
        var history = Files.createTempDirectory("tribunal-test-").resolve("pipe");
        equal(0, new ProcessBuilder("mkfifo", history.toString()).start().waitFor());
        Thread.currentThread().interrupt();
        var failure = thrown(AssertionError.class, () -> Tribunal.check(history));
        equal(true, Thread.interrupted());
        contains(failure.getMessage(), "interrupted");
    }

    /** The script sets TRIBUNAL to a file that does not exist. */
    static void missingProgram() throws Exception {
        String message = thrown(AssertionError.class, () -> Tribunal.check(good())).getMessage();
        contains(message, "cargo install --path .");
        contains(message, System.getenv("TRIBUNAL"));
        String history = message.substring(message.indexOf('/'), message.indexOf(".jsonl") + 6);
        equal(3, Files.readAllLines(Path.of(history)).size());
    }

    static Recorder good() {
        var recorder = new Recorder();
        recorder.run("write", "x", 1, () -> {});
        recorder.call("read", "x", () -> 1);
        return recorder;
    }

    interface Client {
        void run(int thread) throws Exception;
    }

    /** Runs a client in each of this many threads, and waits until all have ended. */
    static void inThreads(int threads, Client client) throws Exception {
        var pool = Executors.newFixedThreadPool(threads);
        try {
            var start = new CyclicBarrier(threads);
            var clients = new ArrayList<Future<?>>();
            for (int i = 0; i < threads; i++) {
                int thread = i;
                clients.add(pool.submit(() -> {
                    start.await(10, TimeUnit.SECONDS);
                    client.run(thread);
                    return null;
                }));
            }
            for (var running : clients) {
                running.get();
            }
        } finally {
            pool.shutdown();
        }
    }

    /** The operations that were recorded, as lines. */
    static List<String> lines(Recorder recorder) throws IOException {
        var file = Files.createTempFile("tribunal-test-", ".jsonl");
        recorder.save(file);
        var lines = Files.readAllLines(file);
        equal("{\"tribunal\":1}", lines.get(0));
        return lines.subList(1, lines.size());
    }

    static Set<String> processes(Recorder recorder) throws IOException {
        return lines(recorder).stream().map(line -> line.substring(0, line.indexOf(','))).collect(Collectors.toSet());
    }

    static void violated(Recorder recorder) {
        equal(Verdict.VIOLATED, Tribunal.result(recorder).verdict());
    }

    static <T extends Throwable> T thrown(Class<T> kind, Test test) {
        try {
            test.run();
        } catch (Throwable e) {
            if (kind.isInstance(e)) {
                return kind.cast(e);
            }
            throw new AssertionError("expected " + kind + ", found " + e, e);
        }
        throw new AssertionError("expected " + kind + ", and nothing was thrown");
    }

    static void equal(Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new AssertionError("expected " + expected + ", found " + found);
        }
    }

    static void contains(String text, String part) {
        if (!text.contains(part)) {
            throw new AssertionError("expected " + part + " in:\n" + text);
        }
    }

    static void matches(String text, String pattern) {
        if (!text.matches(pattern)) {
            throw new AssertionError("expected " + pattern + ", found " + text);
        }
    }
}
