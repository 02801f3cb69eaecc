package tribunal;

import java.io.IOException;
import java.io.Writer;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Records what the clients of a system did and saw, and checks the history with the program {@code tribunal}.
 *
 * <pre>{@code
 * var recorder = new Tribunal.Recorder();
 *
 * // in every thread:
 * recorder.run("write", "x", 1, () -> store.put("x", 1));
 * recorder.call("read", "x", () -> store.get("x"));
 *
 * // when all threads are done:
 * Tribunal.check(recorder);
 * }</pre>
 *
 * This file needs nothing but Java 17. Copy it into your tests. The program is the one that the environment variable
 * {@code TRIBUNAL} names, else the one on the {@code PATH}.
 */
public final class Tribunal {
    /** All times count from here: {@link System#nanoTime} may be negative, and the times of a history may not. */
    private static final long ORIGIN = System.nanoTime();

    private static final AtomicLong LAST_EVENT = new AtomicLong();

    /** The program reads no deeper nesting. The limit also stops cyclic values. */
    private static final int MAX_DEPTH = 128;

    private static final Pattern INTEGER = Pattern.compile("-?(0|[1-9][0-9]*)");
    private static final Pattern DECIMAL = Pattern.compile(INTEGER + "(\\.[0-9]+)?([eE][-+]?[0-9]+)?");

    /** The first such field of a JSON result is its own. Inside a string, the quotes would be escaped. */
    private static final Pattern ANSWER = Pattern.compile("[{,]\"answer\":\"([a-z]+)\"");

    private Tribunal() {}

    /** The answer of a check. */
    public enum Verdict {
        /** At least one order of the calls explains every result. */
        CONSISTENT,
        /** No order of the calls explains the results, or a bound of {@code --at-most} is exceeded. */
        VIOLATED,
        /** The check ran out of time or memory. */
        UNKNOWN
    }

    /**
     * The result of a check.
     *
     * @param verdict the answer of the check
     * @param report what the program prints for people, with a picture of a violation
     */
    public record Result(Verdict verdict, String report) {}

    /** A result, and whether the program has warned of it or of the whole job. */
    private record Checked(Result result, boolean hasWarning) {}

    /**
     * Fails unless the recorded calls are linearizable, or satisfy the model that the options name.
     *
     * <p>The options are those of {@code tribunal check}: {@code check(recorder, "--model", "sequential", "--timeout", "30s")}.
     * The history of a check that fails stays in a file, which the message names. The file is in the directory
     * {@code TRIBUNAL_REPORT_DIR}, else in the one for temporary files. A pass with advice is printed to standard error.
     *
     * @throws AssertionError if the model is violated, and also if there is no verdict: the check ran out of time, the history
     *     is empty or cannot be read, no result could have been wrong, or the program is missing
     */
    public static void check(Recorder recorder, String... options) {
        require(runCheck(recorder, options));
    }

    /** Does the same for a history in a file, of any format that {@code tribunal formats} lists. */
    public static void check(Path history, String... options) {
        require(runCheck(history, options));
    }

    /**
     * Does the same as {@link #check(Recorder, String...)}, but returns the verdict: {@code VIOLATED} and {@code UNKNOWN} throw
     * nothing.
     *
     * @throws AssertionError if the check fails for another reason: the history is empty or cannot be read,
     *     no result could have been wrong, a warning is denied, or the program is missing
     */
    public static Result result(Recorder recorder, String... options) {
        return runCheck(recorder, options).result;
    }

    /** Does the same for a history in a file, of any format that {@code tribunal formats} lists. */
    public static Result result(Path history, String... options) {
        return runCheck(history, options).result;
    }

    private static Checked runCheck(Recorder recorder, String[] options) {
        try {
            Path history = temporary("history-", ".jsonl");
            recorder.save(history);
            recorder.requireComplete(history);

            Checked checked = runCheck(history, options);
            if (checked.result.verdict == Verdict.CONSISTENT) {
                Files.delete(history);
            }
            return checked;
        } catch (IOException e) {
            throw new AssertionError("the history could not be saved: " + e, e);
        }
    }

    private static Checked runCheck(Path history, String[] options) {
        try {
            // The program writes to files, because a thread that reads from a pipe cannot be interrupted.
            Path folder = Files.createTempDirectory("tribunal-");
            Path output = folder.resolve("output.txt");
            Path errors = folder.resolve("errors.txt");
            Path results = folder.resolve("results.jsonl");
            try {
                var command = new ProcessBuilder(command(history, options, results));
                int code = run(command.redirectOutput(output.toFile()).redirectError(errors.toFile()));

                // Warnings about the whole job, such as a skipped folder, are in no result.
                String messages = read(errors);
                boolean hasWarning = answers(results).contains("warning") || !messages.isEmpty();

                String report = (read(output) + messages).stripTrailing();
                return new Checked(toResult(code, report, history), hasWarning);
            } finally {
                Stream.of(output, errors, results, folder).forEach(path -> path.toFile().delete());
            }
        } catch (IOException e) {
            throw new AssertionError("there is no verdict on " + history + ": " + e.getMessage(), e);
        }
    }

    private static List<String> command(Path history, String[] options, Path results) {
        String program = System.getenv("TRIBUNAL");
        if (program == null || program.isEmpty()) {
            program = "tribunal";
        }
        // A file tribunal.toml may say something else, so these options are given here.
        var command = new ArrayList<>(
                List.of(program, "check", "--format", "human", "--output", "-", "--unknown", "fail"));
        if (Stream.of(options).noneMatch(option -> option.matches("--shard(=.*)?"))) {
            command.addAll(List.of("--shard", "1/1"));
        }
        command.addAll(List.of(options));
        command.add("--report=" + results);
        command.add(history.toString());
        return command;
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    /** The answers in a file of JSON results. The program writes none if it refuses its options. */
    private static List<String> answers(Path results) throws IOException {
        if (!Files.exists(results)) {
            return List.of();
        }
        var fields = read(results).lines().map(ANSWER::matcher).filter(Matcher::find);
        return fields.map(field -> field.group(1)).toList();
    }

    private static Result toResult(int code, String report, Path history) {
        String failure = report + "\n\nhistory: " + history;
        return switch (code) {
            case 0 -> new Result(Verdict.CONSISTENT, report);
            case 1 -> new Result(Verdict.VIOLATED, failure);
            case 3 -> new Result(Verdict.UNKNOWN, failure);
            case 4 -> throw new AssertionError("the check of " + history + " is inconclusive:\n" + report);
            default -> throw new AssertionError("there is no verdict on " + history + ":\n" + report);
        };
    }

    private static void require(Checked checked) {
        if (checked.result.verdict != Verdict.CONSISTENT) {
            throw new AssertionError(checked.result.report);
        }
        if (checked.hasWarning) {
            System.err.println(checked.result.report);
        }
    }

    private static int run(ProcessBuilder command) throws IOException {
        Process process;
        try {
            process = command.start();
        } catch (IOException e) {
            throw new IOException(e.getMessage() + ". `cargo install --path .`, in a clone of tribunal's repository, builds the"
                    + " program and puts it on the PATH. If it is elsewhere, name it in the environment variable TRIBUNAL.");
        }
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the check was interrupted");
        } finally {
            process.destroy();
        }
    }

    private static Path temporary(String prefix, String suffix) throws IOException {
        String reports = System.getenv("TRIBUNAL_REPORT_DIR");
        return reports == null || reports.isEmpty()
                ? Files.createTempFile("tribunal-" + prefix, suffix)
                : Files.createTempFile(Files.createDirectories(Path.of(reports)), prefix, suffix);
    }

    private static long elapsed() {
        return System.nanoTime() - ORIGIN;
    }

    /**
     * The time of an event, which is later than that of all events before it. So a call that ended before another began precedes it
     * in the history, even if the clock is coarse or stands still.
     */
    private static long eventTime(long elapsed) {
        return LAST_EVENT.updateAndGet(last -> Math.max(last + 1, elapsed));
    }

    /** A call that returns nothing, or nothing about the object, such as a number of rows. It may throw. */
    @FunctionalInterface
    public interface ThrowingRunnable<E extends Exception> {
        /** Makes the call. */
        void run() throws E;
    }

    /** A call that returns a result. It may throw. */
    @FunctionalInterface
    public interface ThrowingCallable<T, E extends Exception> {
        /** Makes the call. */
        T call() throws E;
    }

    /**
     * Records the calls of one test run. Many threads may use it at once, and each thread is a client of its own.
     *
     * <p>{@link #run run} and {@link #call call} make a call and record how it ended:
     *
     * <ul>
     *   <li>It returned: it took effect.
     *   <li>It threw: nobody knows whether it took effect, as after a timeout. The client goes on as a new process, unless
     *       it is a {@link #session session}.
     *   <li>It threw one of the exceptions that the constructor was given: it certainly had no effect.
     * </ul>
     *
     * Exceptions are passed on.
     *
     * <p>A call has the name of a function, such as {@code "write"}, a key, and a value if the function takes one. The key is
     * {@code null} if there is only one object. {@code docs/recording.md} lists the functions. The name of a lock is a value:
     * {@code run("acquire", null, "lock", …)}.
     *
     * <p>Keys, values and results are recorded as they are at that moment. They may be {@code null}, booleans, numbers, texts,
     * enums, byte arrays (text in UTF-8, else a list of numbers), and optionals, arrays, collections and maps
     * of these. Every set is sorted, so copy it to a list if its order matters. Half a surrogate pair, which
     * UTF-8 does not have, is recorded as {@code U+FFFD} and its four digits.
     *
     * <p>A value that cannot be recorded faithfully throws an {@link IllegalArgumentException}: any other object, NaN, infinity,
     * a decimal that a double would round, a cycle, map keys that get the same name, enum constants with the same string. If
     * the call has started by then, the check fails too, even if nobody sees the exception.
     */
    public static final class Recorder {
        private final Queue<Call> calls;
        private final Queue<String> crashes;
        private final AtomicInteger processes;
        private final Map<String, Client> sessions;
        private final AtomicReference<String> header;
        private final Class<?>[] fails;
        private final Supplier<Client> client;

        /**
         * Records from now on.
         *
         * @param fails exceptions which say that a call certainly had no effect, such as {@code ConnectException.class}
         */
        public Recorder(Class<?>... fails) {
            this.calls = new ConcurrentLinkedQueue<>();
            this.crashes = new ConcurrentLinkedQueue<>();
            this.processes = new AtomicInteger();
            this.sessions = new ConcurrentHashMap<>();
            this.header = new AtomicReference<>("{\"tribunal\":1}\n");
            this.fails = fails.clone();
            this.client = ThreadLocal.withInitial(() -> new Client(null))::get;
        }

        private Recorder(Recorder whole, Client client) {
            this.calls = whole.calls;
            this.crashes = whole.crashes;
            this.processes = whole.processes;
            this.sessions = whole.sessions;
            this.header = whole.header;
            this.fails = whole.fails;
            this.client = () -> client;
        }

        /** Makes the member {@code "version"} of each call evidence, where each write takes the next number. */
        public Recorder withVersions() {
            header.set("{\"tribunal\":1,\"versions\":true}\n");
            return this;
        }

        /** The same where numbers may be left out, as with timestamps. */
        public Recorder withSparseVersions() {
            header.set("{\"tribunal\":1,\"versions\":\"sparse\"}\n");
            return this;
        }

        /**
         * Returns a new client of this recorder. All its calls are those of one client, whatever threads make them.
         *
         * <p>You need it only where a thread does the work of several clients, or a client moves from thread to thread.
         */
        public Recorder client() {
            return new Recorder(this, new Client(null));
        }

        /**
         * Returns the client of this name, which stays one process across timeouts, whatever threads make its calls.
         *
         * <p>Use it for models without real time, such as read-your-writes: they miss a stale read after a timeout if the client
         * has become a new process.
         */
        public Recorder session(String name) {
            return new Recorder(this, sessions.computeIfAbsent(quote(name), Client::new));
        }

        /** Makes a call without a value, and records it: {@code run("delete", "x", () -> store.remove("x"))}. */
        public <E extends Exception> void run(String function, Object key, ThrowingRunnable<E> action) throws E {
            run(start(function, key), action);
        }

        /** Makes a call with a value, and records it: {@code run("write", "x", 1, () -> store.put("x", 1))}. */
        public <E extends Exception> void run(String function, Object key, Object value, ThrowingRunnable<E> action)
                throws E {
            run(start(function, key, value), action);
        }

        /** Makes a call, and records it with its result, which it returns: {@code call("read", "x", () -> store.get("x"))}. */
        public <T, E extends Exception> T call(String function, Object key, ThrowingCallable<T, E> action) throws E {
            return call(start(function, key), action);
        }

        /**
         * Makes a call with a value, and records it with its result, which it returns:
         * {@code call("cas", "x", List.of(1, 2), () -> store.replace("x", 1, 2))}.
         */
        public <T, E extends Exception> T call(
                String function, Object key, Object value, ThrowingCallable<T, E> action) throws E {
            return call(start(function, key, value), action);
        }

        /**
         * Starts a call without a value. Use it where {@code run} and {@code call} do not work: if the answer arrives in
         * another thread, or if a status says whether the call had an effect.
         *
         * <pre>{@code
         * try (var call = recorder.start("delete", "x")) {
         *     if (http.delete("/x").status() == 409) call.fail(); else call.ok();
         * }
         * }</pre>
         *
         * @throws IllegalStateException if this client's last call has not ended
         */
        public Call start(String function, Object key) {
            return begin(new Call(function, key));
        }

        /** Starts a call with a value: see {@link #start(String, Object)}. */
        public Call start(String function, Object key, Object value) {
            return begin(new Call(function, key).with("value", value));
        }

        /**
         * Records that this client has crashed. The locks that it holds may then pass to others, which publishes none of its
         * writes.
         */
        public void crash() {
            String process = client.get().lastProcess;
            if (process != null) {
                long time = eventTime(elapsed());
                crashes.add("{\"event\":\"crash\",\"process\":" + process + ",\"time\":" + time + "}\n");
            }
        }

        /**
         * Writes what was recorded so far to a file, for {@code tribunal check}. A call that has not ended is
         * of unknown outcome, and gets the warning {@code open-calls}.
         */
        public void save(Path file) throws IOException {
            try (Writer out = Files.newBufferedWriter(file)) {
                out.write(header.get());

                int openCalls = 0;
                for (Call call : calls) {
                    Line line = call.line();
                    out.write(line.text);
                    openCalls += line.isOpen ? 1 : 0;
                }
                for (String crash : crashes) {
                    out.write(crash);
                }

                if (openCalls > 0) {
                    out.write("{\"event\":\"annotation\",\"open_calls\":" + openCalls + "}\n");
                }
            }
        }

        private void requireComplete(Path history) {
            for (Call call : calls) {
                RuntimeException refusal = call.refusal;
                if (refusal != null) {
                    throw new AssertionError("there is no verdict on " + history + ": " + refusal.getMessage(), refusal);
                }
            }
        }

        private Call begin(Call call) {
            call.client = client.get();
            call.process = call.client.begin(processes);
            calls.add(call);
            // This comes last, because the work above is not part of the call.
            call.elapsedAtStart = elapsed();
            call.start = eventTime(call.elapsedAtStart);
            return call;
        }

        private <E extends Exception> void run(Call call, ThrowingRunnable<E> action) throws E {
            try {
                action.run();
            } catch (Throwable e) {
                threw(call, e);
                throw e;
            }
            call.ok();
        }

        private <T, E extends Exception> T call(Call call, ThrowingCallable<T, E> action) throws E {
            T result;
            try {
                result = action.call();
            } catch (Throwable e) {
                threw(call, e);
                throw e;
            }
            call.ok(result);
            return result;
        }

        private void threw(Call call, Throwable e) {
            if (Stream.of(fails).anyMatch(kind -> kind.isInstance(e))) {
                call.fail();
            } else {
                call.close();
            }
        }
    }

    /** A call that has started: see {@link Recorder#start(String, Object)}. Any thread may end it. */
    public static final class Call implements AutoCloseable {
        private final StringBuilder members = new StringBuilder();
        private Client client;
        private String process;
        /**
         * Below zero until the call starts. It is volatile so that nothing which the call reads is read before the time is
         * taken.
         */
        private volatile long start = -1;
        /** A lease counts from here, because the start may be ahead of the clock. */
        private long elapsedAtStart;
        private long end;
        private String outcome;
        /** Why a field of this call is missing, or null. */
        private volatile RuntimeException refusal;

        private Call(String function, Object key) {
            with("f", function);
            if (key != null) {
                with("key", key);
            }
        }

        /** Adds any other member of an operation that {@code docs/recording.md} lists, such as {@code "version"}. */
        public synchronized Call with(String member, Object value) {
            String name = json(member);
            String json = "<refused>"; // not JSON, so a saved history cannot pass without the value

            try {
                json = json(value);
            } catch (RuntimeException e) {
                refusal = e;
                throw e;
            } finally {
                members.append(',').append(name).append(':').append(json);
            }

            return this;
        }

        /** Gives the call a lease, which may end this long after its start. */
        public Call lease(Duration length) {
            return with("until", elapsedAtStart + length.toNanos());
        }

        /** The call took effect. */
        public void ok() {
            end("ok");
        }

        /** The call took effect, and returned this result. */
        public synchronized void ok(Object result) {
            end("ok");
            with("result", result);
        }

        /** The call certainly had no effect. If you are not sure, use {@link #close}. */
        public void fail() {
            end("fail");
        }

        /** Nobody knows whether the call took effect. If the call has ended already, this does nothing. */
        @Override
        public synchronized void close() {
            if (outcome == null) {
                end("info");
            }
        }

        private synchronized void end(String how) {
            long now = eventTime(elapsed());
            if (outcome != null) {
                throw new IllegalStateException("this call has ended already: " + outcome);
            }
            end = now;
            outcome = how;
            client.end(how.equals("info"));
        }

        /** The line of this call in a history; nothing if it is about to start. */
        private synchronized Line line() {
            if (start < 0) {
                return new Line("", false);
            }
            String ending = outcome == null || outcome.equals("info")
                    ? ",\"outcome\":\"info\"}\n"
                    : ",\"end\":" + end + ",\"outcome\":\"" + outcome + "\"}\n";
            String text = "{\"process\":" + process + members + ",\"start\":" + start + ending;
            return new Line(text, outcome == null);
        }
    }

    /** A call in a history, and whether nobody had ended it at that moment. */
    private record Line(String text, boolean isOpen) {}

    /** A client, which makes one call at a time. */
    private static final class Client {
        /** The name of a session in JSON; null for other clients. */
        private final String name;
        private boolean isBusy;
        /** In JSON. None before the first call, and none after a call of unknown outcome: that call may still take effect. */
        private String process;
        /** The process of its last call, whatever the outcome was. */
        private volatile String lastProcess;

        Client(String name) {
            this.name = name;
        }

        synchronized String begin(AtomicInteger processes) {
            if (isBusy) {
                String how = name == null ? "client()" : "a name other than " + name;
                throw new IllegalStateException(
                        "a client does one thing at a time, and its last call has not ended: take another one with " + how);
            }
            isBusy = true;
            if (process == null) {
                process = name != null ? name : Integer.toString(processes.getAndIncrement());
            }
            lastProcess = process;
            return process;
        }

        synchronized void end(boolean isUnknown) {
            isBusy = false;
            if (isUnknown) {
                process = null;
            }
        }
    }

    private static String json(Object value) {
        return json(value, 0);
    }

    /** The JSON of a value. What would make two different values look the same is refused. */
    private static String json(Object value, int depth) {
        if (depth > MAX_DEPTH) {
            throw refused("a value that is cyclic or nested so deeply", "record an id");
        }

        if (value == null || value instanceof Boolean) {
            return String.valueOf(value);
        } else if (value instanceof Number number) {
            return number(number);
        } else if (value instanceof CharSequence || value instanceof Character) {
            return quote(value.toString());
        } else if (value instanceof Enum<?> constant) {
            return constant(constant);
        } else if (value instanceof Optional<?> optional) {
            return json(optional.orElse(null), depth);
        } else if (value instanceof Collection<?> elements) {
            return list(elements, depth);
        } else if (value instanceof Map<?, ?> map) {
            return object(map, depth);
        } else if (value.getClass().isArray()) {
            return json(content(value), depth);
        }

        throw refused(
                "a " + value.getClass().getName(), "record a string, or a list or map of what makes two of them equal");
    }

    private static IllegalArgumentException refused(String what, String advice) {
        return new IllegalArgumentException(what + " cannot be recorded: " + advice);
    }

    /** The program keeps integers of any length, and all other numbers as doubles. */
    private static String number(Number number) {
        String text = number.toString();
        if (INTEGER.matcher(text).matches()) {
            return text;
        }

        if (!DECIMAL.matcher(text).matches()) {
            throw refused(text, "JSON has no such number, so record a string");
        }

        boolean isDouble = number instanceof Float || text.equals(Double.toString(number.doubleValue()));
        if (!isDouble && !fitsDouble(new BigDecimal(text))) {
            throw refused(text, "it would be rounded to a double, so record a string");
        }
        return text;
    }

    /** Whether a decimal is the shortest one that rounds to its double. No two such decimals round to the same double. */
    private static boolean fitsDouble(BigDecimal decimal) {
        double rounded = decimal.doubleValue();
        if (!Double.isFinite(rounded)) {
            return false;
        }

        var exact = new BigDecimal(rounded);
        for (int digits = 1; digits <= 17; digits++) {
            BigDecimal shortest = exact.round(new MathContext(digits));
            if (shortest.doubleValue() == rounded) {
                return shortest.compareTo(decimal) == 0;
            }
        }
        return false;
    }

    private static String constant(Enum<?> constant) {
        String text = constant.toString();
        for (Enum<?> other : constant.getDeclaringClass().getEnumConstants()) {
            if (other != constant && text.equals(other.toString())) {
                throw refused(constant.name(), other.name() + " has the same string, so record its name()");
            }
        }

        return quote(text);
    }

    private static String list(Collection<?> elements, int depth) {
        var texts = new ArrayList<String>();
        for (Object element : elements) {
            texts.add(json(element, depth + 1));
        }

        // Sets are equal whatever their class, and the order in which they iterate.
        List<String> ordered = elements instanceof Set<?> ? sorted(texts) : texts;
        return "[" + String.join(",", ordered) + "]";
    }

    /** Sorts values in JSON: numbers by value, and then the others by their characters. */
    private static List<String> sorted(List<String> texts) {
        var order = Comparator.comparing(Sortable::number, Comparator.nullsLast(BigDecimal::compareTo))
                .thenComparing(Sortable::characters);
        return texts.stream().map(Sortable::of).sorted(order).map(Sortable::json).toList();
    }

    private record Sortable(String json, BigDecimal number, String characters) {
        static Sortable of(String json) {
            BigDecimal number = DECIMAL.matcher(json).matches() ? new BigDecimal(json) : null;
            // With the closing quote, "a b" would come before "a".
            String characters = json.endsWith("\"") ? json.substring(0, json.length() - 1) : json;
            return new Sortable(json, number, characters);
        }
    }

    /** Fields are sorted, so that equal maps are also the same as keys, and have the same place in a set. */
    private static String object(Map<?, ?> map, int depth) {
        var fields = new TreeMap<String, String>();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            String key = json(entry.getKey(), depth + 1);
            String name = key.startsWith("\"") ? key : quote(key);
            if (fields.put(name, name + ":" + json(entry.getValue(), depth + 1)) != null) {
                throw refused("a map with two keys named " + name, "record a list of pairs");
            }
        }

        return "{" + String.join(",", fields.values()) + "}";
    }

    /** The elements of an array, or a text if it holds bytes in UTF-8. */
    private static Object content(Object array) {
        if (array instanceof byte[] bytes) {
            try {
                return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
            } catch (CharacterCodingException e) {
                // The bytes are not UTF-8, so they are recorded as numbers.
            }
        }
        return IntStream.range(0, Array.getLength(array)).mapToObj(i -> Array.get(array, i)).toList();
    }

    private static String quote(String text) {
        var out = new StringBuilder("\"");
        text.codePoints().forEach(point -> {
            if (point == '"' || point == '\\') {
                out.append('\\').appendCodePoint(point);
            } else if (point < ' ') {
                out.append(String.format("\\u%04x", point));
            } else if (point == 0xFFFD || point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                // U+FFFD itself also gets its digits, so different texts never become the same.
                out.append(String.format("\uFFFD%04x", point));
            } else {
                out.appendCodePoint(point);
            }
        });
        return out.append('"').toString();
    }
}
