(ns checker-test
  "Tests of tribunal/checker.clj. The script `test` runs them, and gives a
  directory with the README's code, for files. Without it, they test what a
  missing program looks like."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.string :as str]
            [clojure.test :refer [deftest is run-tests]]
            [jepsen [checker :as checker]
                    [history :as history]]
            [tribunal.checker :as tribunal]))

(def directory (first *command-line-args*))

(defn events
  "Calls and answers [process type f value], as maps."
  [& events]
  (vec (map-indexed (fn [i [process type f value]]
                      {:index i, :time (* 1000 i), :process process, :type type, :f f, :value value})
                    events)))

(def valid
  (events [0 :invoke :write 1]
          [:nemesis :info :kill {:nodes #{"n1" "n2"}, :why #:error{:text "a \"quote\"\n"}}]
          [0 :ok :write 1]
          [1 :invoke :read nil]
          [1 :ok :read 1]
          [2 :invoke :cas [1 2]]
          [2 :info :cas [1 2]]
          [1 :invoke :read nil]
          [1 :ok :read 2]))

(def invalid
  "The last read finds what was there before the last write."
  (events [0 :invoke :write 1]
          [0 :ok :write 1]
          [0 :invoke :write 2]
          [0 :ok :write 2]
          [1 :invoke :read nil]
          [1 :ok :read 1]))

(def tuple
  "Pairs a key with a value, as jepsen.independent does."
  #(clojure.lang.MapEntry/create %1 %2))

(defn check
  ([history] (check {} {} history {}))
  ([options test history opts]
   (checker/check (tribunal/checker options) test history opts)))

(deftest valid-history
  (doseq [history [valid (history/history valid) (list* valid)]]
    (let [result (check history)]
      (is (true? (:valid? result)) result)
      (is (str/includes? (first (:report result)) "consistent")))))

(deftest invalid-history
  (doseq [history [invalid (history/history invalid)]]
    (let [result (check history)]
      (is (false? (:valid? result)) result)
      (is (some #(str/includes? % "read 1") (:report result)))
      (is (not (contains? result :page))))))

(deftest options
  (is (true? (:valid? (check {:model :sequential, :timeout "50s", :excerpt true, :allow :untested} {} invalid {}))))
  (is (false? (:valid? (check {:model "sequential" :initial 7} {} (events [0 :invoke :read nil] [0 :ok :read 8]) {}))))
  (is (str/includes? (str (:report (check {:model :perfect} {} valid {}))) "perfect")))

(defn reads
  "A history that only reads a value."
  [value]
  (events [0 :invoke :read nil] [0 :ok :read value]))

(defn valid? [options history]
  (:valid? (check options {} history {})))

(def scalars
  [nil true false 0 -1 12345678901234567890N 0.5 1e10 1.5M 1/2 ##Inf "" "0" "true" "[0 0]" "-x"
   "\"\\\n\u00e9\ud83d\ude00" :a :b/c 'd \e #uuid "00000000-0000-0000-0000-000000000001"])

(def wrappers
  [identity #(vector % %) list #(hash-map :k %) #(hash-map 1 [%]) hash-set])

(deftest initial-values-keep-their-types
  (let [values (concat (for [scalar scalars, wrap wrappers] (wrap scalar))
                       [[] {} #{10 9 -1} #{"b" "aa" :c "\uffff" "\ud83d\ude00"}])]
    (doseq [value values]
      (is (true? (valid? {:initial value, :spec :register, :keyed false, :allow :untested} (reads value)))
          (pr-str value))))

  (doseq [[initial read] [[nil ""] [false nil] [true "true"] [[0 0] "[0 0]"] ["null" nil] [:b/c :c]]]
    (is (false? (valid? {:initial initial, :spec :register, :keyed false} (reads read)))
        (pr-str initial)))

  (let [history (events [0 :invoke :read (tuple 5 nil)] [0 :ok :read (tuple 5 :a)])]
    (doseq [initial-of [{5 :a} "{\"5\":\"a\"}"]]
      (is (true? (valid? {:initial-of initial-of, :keyed true, :allow :untested} history))))))

(deftest flags-and-lists
  (doseq [option [:excerpt :strict :explain :quiet :trace :recursive], value [true false nil]]
    (is (true? (valid? {option value} valid)) (pr-str option value)))

  (is (false? (valid? {:excerpt false, :timeout nil, :model nil} (reads 7))))
  (is (= :unknown (valid? {:model [:sequential :causal]} invalid)))
  (is (true? (valid? {:model [:sequential :causal], :allow :untested} invalid)))
  (is (false? (valid? {:model [:sequential :linearizable]} invalid)))
  (is (thrown? IllegalArgumentException (tribunal/checker {:timeout {:seconds 1}}))))

(deftype Unreadable [])

(defmethod print-method Unreadable [_ ^java.io.Writer out]
  (.write out "#<an open \"socket ]>"))

(deftest other-fields-may-hold-any-object
  (let [objects [#"a\d+[\"(]" (->Unreadable) (Object.) (byte-array 1) (atom #"a") #'tuple String (class (int-array 1))
                 (keyword "a b") (keyword "") (keyword ":a") (symbol "1st") (symbol "#a") (symbol "@a") (symbol "")
                 ##NaN 1e999M 1/2 \( (char 0xd800) (str (char 0xd800)) (java.util.Date. 0) (tagged-literal 'a #"b")
                 {:a 1, "a" 2} (nth (iterate vector 1) 200) (ex-info "two\nlines" {:pattern #"a"})
                 (conj clojure.lang.PersistentQueue/EMPTY #"a") (java.util.ArrayList. [#"a"])]
        data    (for [object objects, wrap (conj wrappers #(hash-map % %))] (wrap object))
        with    (fn [history]
                  (->> (for [datum data
                             op    [{:process :nemesis, :type :info, :f :kill, :value datum}
                                    {:process 7, :type :invoke, :f :read, :value nil, :request datum}
                                    {:process 7, :type :fail, :f :read, :value nil, :error datum
                                     :exception (Throwable->map (ex-info "refused" {:about datum}))}]]
                         op)
                       (concat history)
                       (map-indexed #(assoc %2 :index %1, :time %1))))]
    (doseq [as-jepsen-has-it [identity history/history]
            [history is-valid] [[valid true] [invalid false]]]
      (let [result (check (as-jepsen-has-it (with history)))]
        (is (= is-valid (:valid? result)) (:report result))))))

(deftest lossy-values-are-refused
  (doseq [value [(Object.) (byte-array 1) (str (char 0xd800)) (keyword "a b") 0.10000000000000000001M
                 {:a 1, "a" 2} {1 1, "1" 2} #"a" (symbol "1st") (->Unreadable)]
          wrap  (conj wrappers #(hash-map % 1))]
    (let [result (check (reads (wrap value)))]
      (is (= :unknown (:valid? result)))
      (is (str/includes? (first (:report result)) "cannot be recorded")))
    (is (thrown? IllegalArgumentException (tribunal/checker {:initial (wrap value)}))))

  (is (true? (valid? {} (conj valid {:index 9, :time 9000, :process :nemesis, :type :info
                                     :f :kill, :value (Object.)})))))

(deftest equal-collections-are-equal-values
  (let [sets  [#{9 10 -1} (sorted-set-by > 9 10 -1) (java.util.LinkedHashSet. [10 -1 9])]
        maps  [(array-map :a 1 :b 2) (array-map :b 2 :a 1) (java.util.TreeMap. {:a 1 :b 2})]
        wraps [identity #(hash-map % 1) #(hash-set % {:a 1 :b 3} #{9 11}) #(hash-map #{[%]} {:k %})]]
    (doseq [[written & forms] [sets maps], wrap wraps]
      (let [history (fn [forms]
                      (apply events [0 :invoke :write (wrap written)] [0 :ok :write (wrap written)]
                             (mapcat (fn [form] [[0 :invoke :read nil] [0 :ok :read (wrap form)]]) forms)))]
        (is (true? (valid? {:spec :register, :keyed false} (history forms))) (pr-str (wrap written)))
        (is (false? (valid? {:spec :register, :keyed false} (history [(empty written)]))))))))

(deftest an-invocation-without-a-completion-is-a-warning
  (let [options {}
        then    #(conj valid (merge {:index 9, :time 9000, :type :invoke, :f :write, :value 3} %))]
    (is (true? (valid? options (then {:process :nemesis}))))
    (doseq [as-jepsen-has-it [identity history/history]]
      (let [result (check options {} (as-jepsen-has-it (then {:process 0})) {})]
        (is (= :unknown (:valid? result)))
        (is (some #(str/includes? % "[open-calls]") (:report result)))))))

(deftest the-index-orders-a-history-with-an-open-call
  (let [[writes reads] (split-at 4 (map #(dissoc % :time) invalid))
        open           {:index 6, :process 2, :type :invoke, :f :read, :value nil}]
    (is (false? (valid? {} (concat (take 2 writes) reads (drop 2 writes) [open]))))))

(defn read-json
  "JSON is EDN, but for its colons and its null."
  [line]
  (edn/read-string (str/replace line #"\"(?:[^\"\\]++|\\.)*+\"|:|null" #(get {":" " ", "null" "nil"} % %))))

(defn play-step
  "Adds the event of a step of a drawn run to the :history."
  [{:keys [calls processes] :as played}
   {:strs [begin end client f key value outcome result]}]
  (if begin
    (let [process (if (string? client) client (get processes client client))
          call    {:process process, :type :invoke, :f (keyword f), :key key, :value value}]
      (-> played
          (assoc-in [:calls begin] [client call])
          (update :history conj call)))
    (let [[client call] (calls end)
          returned      (when (= "ok" outcome)
                          (case (:f call) :read {:value result}, :cas {:ok result}, nil))]
      (cond-> (update played :history conj (merge call {:type (keyword outcome)} returned))
        (and (= "info" outcome) (integer? client))
        (assoc-in [:processes client] (+ 100 (:process call)))))))

(deftest drawn-runs-get-the-answer-of-the-program
  (doseq [line (str/split-lines (slurp (System/getenv "DRAWN_RUNS"))), :when (seq line)]
    (let [{:strs [name options steps expected]} (read-json line)
          file    (io/file directory (str name ".jsonl"))
          history (:history (reduce play-step {:history []} steps))
          checked (check (assoc options "report" file, "keyed" false) {} history {})
          result  (read-json (first (str/split-lines (slurp file))))]
      (is (= expected
             (assoc (select-keys result ["verdict" "exit_code" "answer"])
                    "warnings" (sort (set (map #(get % "name") (result "warnings"))))))
          [name (:report checked)])
      (is (= (case (expected "answer") ("pass" "warning") true, ("violated" "failed") false, :unknown)
             (:valid? checked))
          name))))

(deftest print-settings-do-not-matter
  (let [history (events [0 :invoke :write "a b"] [0 :ok :write "a b"]
                        [0 :invoke :read nil] [0 :ok :read "a b"])]
    (is (true? (binding [*print-readably* false, *print-dup* true, *print-length* 1]
                 (valid? {} history))))))

(deftest config-cannot-make-a-test-pass
  (let [config (io/file directory "config.toml")]
    (doseq [setting ["unknown = 'warn'" "shard = '1/2'" "shard = '2/2'"]]
      (spit config (str "[check]\n" setting "\n"))
      (is (= :unknown (valid? {:config config, :memory "1MB"} valid)) setting)
      (is (false? (valid? {:config config} invalid)) setting))))

(deftest no-verdict
  (doseq [[options history] [[{:memory "1MB"} valid]
                             [{} []]
                             [{} nil]
                             [{} (events [0 :invoke :write 1] [0 :ok :write 1])]
                             [{} (events [0 :invoke :frobnicate 1] [0 :ok :frobnicate 1])]]]
    (is (= :unknown (:valid? (check options {} history {}))) history)))

(deftest keyed-histories
  (let [read-1-of (fn [key]
                    (events [0 :invoke :write (tuple 5 1)]
                            [0 :ok :write (tuple 5 1)]
                            [0 :invoke :write (tuple key 2)]
                            [0 :ok :write (tuple key 2)]
                            [1 :invoke :read (tuple 5 nil)]
                            [1 :ok :read (tuple 5 1)]))]
    (doseq [as-jepsen-has-it [identity history/history]]
      (is (true? (:valid? (check (as-jepsen-has-it (read-1-of 6))))))
      (is (false? (:valid? (check (as-jepsen-has-it (read-1-of 5)))))))))

(deftest store-directory
  (let [test   {:directory directory, :name "a test", :start-time "20260102T030405"}
        result (check {:model :linearizable} test invalid {:subdirectory ["independent" 5]})
        page   (io/file directory "a test" "20260102T030405" "independent" "5" "linearizable.html")]
    (is (= (str page) (:page result)))
    (is (str/includes? (slurp page) "violated"))
    (doseq [missing [:name :start-time]]
      (is (= {:valid? false} (select-keys (check {} (dissoc test missing) invalid {}) [:valid? :page]))))
    (is (not (contains? (check {} test valid {}) :page)))))

(deftest readme
  (load-file (str (io/file directory "workload.clj")))
  (let [{:keys [checker]} ((resolve 'my.workload/workload) {})]
    (is (false? (:valid? (checker/check checker {} invalid {}))))))

(defn missing-program []
  (let [message (try (check valid) "no exception" (catch java.io.IOException e (.getMessage e)))]
    (when-not (str/includes? message "cargo install --path .")
      (println message)
      (System/exit 1))))

(if directory
  (let [{:keys [fail error]} (run-tests)]
    (System/exit (if (= 0 fail error) 0 1)))
  (missing-program))
