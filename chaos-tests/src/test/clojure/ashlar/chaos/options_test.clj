(ns ashlar.chaos.options-test
  (:require [ashlar.chaos.options :as options]
            [clojure.test :refer [are deftest is]]))

(defn- refusal [f]
  (try (f) nil (catch Exception e (when (:usage? (ex-data e)) (ex-message e)))))

(deftest parses-lists-and-numbers
  (is (= {:minutes 1.5 :seed -3 :faults [:kill :pause] :workloads [:admin] :event-loops 4 :nodes 3}
         (options/parse ["--minutes" "1.5" "--seed=-3" "--faults" "kill, pause,kill"
                         "--workloads" "admin"])))
  (is (= 8 (:event-loops (options/parse ["--event-loops" "8"]))))
  (is (= "4+2" (:code (options/parse ["--nodes" "6" "--code" "4+2"]))))
  (is (thrown-with-msg? Exception #"needs --nodes 6" (options/parse ["--code" "4+2"])))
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
    #"from 1 to 64" ["--event-loops" "0"]
    #"for the local cluster" ["--event-loops" "2" "--inventory" "inventory.yml"]
    #"needs --inventory" ["--dry-run"]
    #"unexpected argument: 5" ["5"]))

(deftest unsupported-faults-are-named
  (let [unsupported {:partition "needs root"}]
    (is (= {:faults [:kill :move] :skipped {:partition-link "needs root"}}
           (options/select-faults {:faults [:kill :partition-link :move]} unsupported)))
    (is (re-find #"needs root"
                 (refusal #(options/select-faults {:faults [:partition-link]} unsupported))))))
