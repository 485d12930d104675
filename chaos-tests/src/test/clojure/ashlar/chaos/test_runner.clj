(ns ashlar.chaos.test-runner
  "Runs the namespaces that are named, or those of all files *_test.clj."
  (:require [ashlar.chaos.sources :as sources]
            [clojure.string :as str]
            [clojure.test :as test]))

(defn -main [& names]
  (let [namespaces (or (seq (map symbol names))
                       (map sources/namespace-of (filter #(str/ends-with? % "_test.clj") (sources/files))))]
    (apply require namespaces)
    (System/exit (if (test/successful? (apply test/run-tests namespaces)) 0 1))))
