(ns jepsen.store
  "Stands in for Jepsen's namespace of this name: it gives files in a test's
  directory, as path! does there. Names may be nested, and nil is passed over."
  (:require [clojure.java.io :as io]))

(defn path! [test & names]
  {:pre [(every? test [:name :start-time])]}
  (let [names (map str (remove nil? (flatten names)))
        file  (apply io/file (:directory test) (:name test) (:start-time test) names)]
    (io/make-parents file)
    file))
