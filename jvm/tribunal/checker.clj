(ns tribunal.checker
  "A Jepsen checker that gives the history to the program `tribunal`.

      (require '[tribunal.checker :as tribunal])

      {:checker (tribunal/checker {:model :linearizable})}

  The program is the one that the environment variable TRIBUNAL names, else the
  one on the PATH."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen [checker :as checker]
                    [store :as store]])
  (:import (java.io File IOException)
           (java.math MathContext)
           (java.nio.charset StandardCharsets)
           (java.util List Map Set)))

(defmacro ^:private printing-edn
  "Prints all of a value and nothing else, whatever the caller has bound."
  [& body]
  `(binding [*print-length* nil, *print-level* nil, *print-readably* true
             *print-meta* false, *print-dup* false]
     ~@body))

(defn- refuse! [value reason]
  (let [shown (binding [*print-length* 10, *print-level* 4] (pr-str value))]
    (throw (IllegalArgumentException. (str shown " cannot be recorded: " reason)))))

(defn- as-string
  "The string that the program reads for a value in EDN, or nil if it reads
  something else."
  [value]
  (cond (keyword? value) (subs (str value) 1)
        (or (string? value) (symbol? value) (char? value) (ratio? value) (uuid? value)) (str value)))

(defn- field-name
  "The name that the program gives to the key of a map."
  [key]
  (or (as-string key) (if (integer? key) (str key) (pr-str key))))

(defn- fits-double?
  "Whether a decimal is the shortest one that rounds to its double. No two such
  decimals round to the same double."
  [^BigDecimal decimal]
  (let [rounded (.doubleValue decimal)]
    (and (Double/isFinite rounded)
         (->> (range 1 18)
              (map #(.round (BigDecimal. rounded) (MathContext. (int %))))
              (filter #(== rounded (.doubleValue ^BigDecimal %)))
              first
              (== decimal)))))

(defn- spellable?
  "Whether a keyword or a symbol prints as one token that EDN reads as a name."
  [ident]
  (not (re-find (if (keyword? ident)
                  #"^$|^:|[\s,;\"\\()\[\]{}]"
                  #"^$|^[-+]?\d|^[\p{ASCII}&&[^A-Za-z.*+!_?$%&=<>/|'-]]|[\s,;\"\\()\[\]{}]")
                (as-string ident))))

(defn- prints-as-edn?
  "Whether an object prints as exactly one form of EDN, with any tags."
  [object]
  (try (= 1 (count (edn/read-string {:default tagged-literal} (str "[" (pr-str object) "]"))))
       (catch RuntimeException _ false)))

(defn- require-faithful!
  "Throws if the program would not read a value as what it is."
  [value]
  (cond
    (or (nil? value) (boolean? value) (integer? value) (float? value))
    nil

    (or (string? value) (char? value))
    (when-not (.canEncode (.newEncoder StandardCharsets/UTF_8) (str value))
      (refuse! value "UTF-8 has no half of a surrogate pair"))

    (ident? value)
    (if (spellable? value)
      (require-faithful! (as-string value))
      (refuse! value "EDN cannot spell this name, so use a string"))

    (decimal? value)
    (when-not (fits-double? value)
      (refuse! value "it would be rounded to a double, so use a string"))

    (instance? Map value)
    (do (doseq [[k v] value]
          (require-faithful! k)
          (require-faithful! v))
        (when-not (= (count value) (count (set (map field-name (keys value)))))
          (refuse! value "two of its keys have the same name")))

    (or (instance? List value) (instance? Set value))
    (doseq [element value] (require-faithful! element))

    (str/starts-with? (pr-str value) "#object")
    (refuse! value "it prints its identity instead of its value, so convert it to data")

    (not (or (var? value) (prints-as-edn? value)))
    (refuse! value "it does not print as EDN, so convert it to data")))

(def ^:private max-depth
  "Far less nesting than the program reads."
  32)

(defn- as-edn
  "A value in which each part that is not EDN has become a string. Jepsen puts
  exceptions into operations, and their data may hold any object."
  [value depth]
  (let [inner #(as-edn % (inc depth))]
    (cond
      (or (nil? value) (boolean? value) (integer? value) (float? value) (string? value))
      value

      (ident? value)              (if (spellable? value) value (as-string value))
      (decimal? value)            (if (fits-double? value) value (str value))
      (> depth max-depth)         (binding [*print-level* 1] (pr-str value))
      (instance? Throwable value) (inner (Throwable->map value))
      (instance? Map value)       (into {} (for [[k v] value] [(inner k) (inner v)]))
      (instance? Set value)       (set (map inner value))
      (instance? List value)      (mapv inner value)
      (prints-as-edn? value)      value
      :else                       (pr-str value))))

(defn- recorded
  "An operation as it is written. Throws if a client's argument or result cannot
  be recorded, because a string in its place could change the verdict."
  [op]
  (let [checked (when (and (not= :nemesis (:process op)) (#{:invoke :ok} (:type op)))
                  (select-keys op [:key :value]))]
    (doseq [value (vals checked)] (require-faithful! value))
    (into {} (for [[field value] op]
               [(as-edn field 0) (if (contains? checked field) value (as-edn value 0))]))))

(defn- open-calls
  "How many invocations of clients have no completion."
  [history]
  (let [count-in-flight (fn [in-flight {:keys [process type]}]
                          (let [calls (get in-flight process 0)]
                            (assoc in-flight process
                                   (if (= :invoke type) (inc calls) (max 0 (dec calls))))))
        of-clients      (remove #(= :nemesis (:process %)) history)]
    (reduce + (vals (reduce count-in-flight {} of-clients)))))

(defn- open-calls-annotation
  "The event from which the program makes the warning open-calls. It continues
  the :index and :time of the history, which count only if all events have them."
  [history calls]
  (let [indices (filter integer? (map :index history))
        times   (filter number? (map :time history))]
    (cond-> {:process :nemesis, :type :info, :f :annotation
             :value (str "{\"event\":\"annotation\",\"open_calls\":" calls "}")}
      (seq indices) (assoc :index (inc (reduce max indices)))
      (seq times)   (assoc :time (reduce max times)))))

(defn- write-history!
  "Writes one operation a line, as Jepsen does in history.edn: the lines that a
  report names are the same there. No string ever holds the whole history.
  Throws if a client's argument or result cannot be recorded."
  [history file]
  (with-open [out (io/writer file)]
    (binding [*out* out, *flush-on-newline* false]
      (printing-edn
        ; Not run!, which reduces: Jepsen does that in other threads, which do not
        ; know this *out*.
        (doseq [op history]
          (prn (recorded op)))
        (let [calls (open-calls history)]
          (when (pos? calls)
            (prn (open-calls-annotation history calls))))))))

(defn- json-string
  "In ASCII, because the encoding of a command line depends on the locale."
  [string]
  (let [escape #(if (and (<= 32 (int %) 126) (not (#{\" \\} %)))
                  %
                  (format "\\u%04x" (int %)))]
    (str \" (str/join (map escape string)) \")))

(defn- set-elements
  "The elements of a set, in the order that the program gives them."
  [elements]
  (cond (< (count elements) 2)
        elements

        (every? integer? elements)
        (sort elements)

        (every? as-string elements)
        (let [utf-8 #(.getBytes ^String (as-string %) StandardCharsets/UTF_8)]
          (sort-by #(String. ^bytes (utf-8 %) StandardCharsets/ISO_8859_1) elements))

        :else
        (refuse! elements "a set in an option must hold only integers or only strings and keywords")))

(defn- json
  "The JSON that the program takes for the same value as this one in a history."
  [value]
  (let [array #(str "[" (str/join "," (map json %)) "]")
        field (fn [[k v]]
                (when-not (or (as-string k) (integer? k))
                  (refuse! k "a key in an option must be a string, a keyword or an integer"))
                (str (json-string (field-name k)) ":" (json v)))]
    (cond (nil? value)           "null"
          (as-string value)      (json-string (as-string value))
          (boolean? value)       (str value)
          (integer? value)       (str value)
          (instance? Map value)  (str "{" (str/join "," (map field value)) "}")
          (instance? Set value)  (array (set-elements value))
          (instance? List value) (array value)
          (decimal? value)       (str (double value))
          (float? value)         (if (Double/isFinite value) (str value) (json-string (pr-str value)))
          :else                  (refuse! value "an option has no form for it"))))

(defn- words
  "The value of an ordinary option, or each of its values, as strings."
  [value]
  (cond (nil? value)     []
        (map? value)     (refuse! value "only :initial and :initial-of take a map")
        (coll? value)    (mapcat words value)
        (keyword? value) [(name value)]
        :else            [(str value)]))

(defn- option-arguments
  "The arguments for one option. The = keeps a value such as -1 from being taken
  for another option."
  [option value]
  (let [flag (str "--" option)]
    (cond (or (= option "initial") (and (= option "initial-of") (instance? Map value)))
          (do (require-faithful! value)
              [(str flag "=" (json value))])

          (and (= option "keyed") (boolean? value))
          [(str flag "=" (if value "yes" "no"))]

          (boolean? value)
          (when value [flag])

          :else
          (map #(str flag "=" %) (words value)))))

(defn- arguments
  "{:model :causal, :excerpt true} is --model=causal --excerpt."
  [options]
  (let [options (into {} (for [[option value] options] [(name option) value]))
        ; A shard from tribunal.toml could leave the history unchecked.
        options (update options "shard" #(or % "1/1"))]
    (printing-edn
      (into [] (mapcat (fn [[option value]] (option-arguments option value))) options))))

(defn- run-tribunal
  "Checks the history in a file, and writes results in a format to an output:
  gives the exit code, and the lines that the program printed."
  [^File history arguments format output]
  (let [program (or (not-empty (System/getenv "TRIBUNAL")) "tribunal")
        command (concat [program "check" "--input-format" "edn" "--unknown" "fail"
                         "--format" format "--output" output]
                        arguments ["-"])
        process (try (.. (ProcessBuilder. ^java.util.List (vec command))
                         (redirectInput history)
                         (redirectErrorStream true)
                         start)
                     (catch IOException e
                       (throw (IOException.
                                (str "the program " program " does not start. `cargo install "
                                     "--path .`, in a clone of tribunal's repository, builds it "
                                     "and puts it on the PATH. If it is elsewhere, name it in the "
                                     "environment variable TRIBUNAL.")
                                e))))
        printed (slurp (.getInputStream ^Process process))]
    [(.waitFor ^Process process) (str/split-lines printed)]))

(defn- check-file
  "The result for the history in a file. `page-path` gives the file for the page
  about a violation, or nil."
  [file arguments page-path]
  (let [[code report] (run-tribunal file arguments "human" "-")
        result {:valid? (case (int code) 0 true, 1 false, :unknown)
                :report report}]
    (if-let [page (and (false? (:valid? result)) (page-path))]
      (do (run-tribunal file arguments "html" page)
          (assoc result :page page))
      result)))

(defn checker
  "Checks that a history is linearizable, or satisfies another :model.

  Options are those of `tribunal check`, without the dashes:

      {:model :serializable, :timeout \"60s\", :spec :queue}

  :initial and :initial-of take values as they are in the history. An option
  that is false or nil is left out, and a collection gives several values.

  The result has these keys:

      :valid?  true; false if the model is violated; or :unknown: the check ran
               out of time or memory, the history is empty or cannot be read,
               a value in it cannot be recorded faithfully, or the pass is in
               doubt.
      :report  What the program prints for people, as lines.
      :page    A file in the test's store directory that shows the violation,
               such as linearizable.html. Only for violations, and only if the
               test has a store directory."
  ([] (checker {}))
  ([options]
   (let [model     (str/join "," (words (or (:model options) :linearizable)))
         arguments (arguments options)]
     (reify checker/Checker
       (check [_ test history {:keys [subdirectory]}]
         (let [file      (File/createTempFile "tribunal-" ".edn")
               page-path #(when (and (:name test) (:start-time test))
                            (str (store/path! test subdirectory (str model ".html"))))]
           (try
             (write-history! history file)
             (check-file file arguments page-path)
             (catch IllegalArgumentException refusal
               {:valid? :unknown, :report [(.getMessage refusal)]})
             (finally (io/delete-file file)))))))))
