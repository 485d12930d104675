(ns ashlar.chaos.options-test
  (:require [ashlar.chaos.options :as options]
            [clojure.test :refer [are deftest is]]))

(defn- refusal [f]
  (try (f) nil (catch Exception e (when (:usage? (ex-data e)) (ex-message e)))))

(deftest parses-lists-and-numbers
  (is (= {:minutes 1.5 :seed -3 :faults [:kill :pause] :workloads [:admin]}
         (options/parse ["--minutes" "1.5" "--seed=-3" "--faults" "kill, pause,kill"
                         "--workloads" "admin"])))
  (is (= [] (:faults (options/parse ["--faults" "none"])))))

(deftest bad-input-is-a-usage-error-with-the-remedy
  (are [pattern args] (re-find pattern (refusal #(options/parse args)))
    #"at most 120" ["--minutes" "121"]
    #"above 0" ["--minutes" "0"]
    #"above 0" ["--minutes" "NaN"]
    #"above 0" ["--minutes" "five"]
    #"whole number" ["--seed" "x"]
    #"choose from kill," ["--faults" "kill,fire"]
    #"choose from register," ["--workloads" ""]
    #"choose from tcp, ucx" ["--transport" "rdma"]
    #"needs --inventory" ["--dry-run"]
    #"unexpected argument: 5" ["5"]))

(deftest unsupported-faults-are-named
  (let [unsupported {:partition "needs root"}]
    (is (= {:faults [:kill :move] :skipped {:partition-link "needs root"}}
           (options/select-faults {:faults [:kill :partition-link :move]} unsupported)))
    (is (re-find #"needs root"
                 (refusal #(options/select-faults {:faults [:partition-link]} unsupported))))))
