(ns ashlar.chaos.checker.ending-test
  (:require [ashlar.chaos.checker.ending :as ending]
            [clojure.test :refer [are deftest is]]))

(defn- condition [code subject]
  {:code code :subject subject :remedy "add disks"})

(deftest open-work-needs-an-obstacle-with-a-remedy
  (let [drain {:id 7 :kind "DRAIN" :state "RUNNING" :node 2}
        behind {:id 2 :replicas 3 :planned 4}
        coded {:name "cold" :coding {:groupsLeft 1}}]
    (are [expected state] (= expected (mapv :type (:anomalies (ending/check state))))
      [] {:jobs [(assoc drain :state "DONE")] :nodes [(assoc behind :replicas 4)] :pools [{:name "plain"}]}
      [:endless-work] {:jobs [drain]}
      [:endless-work] {:jobs [drain] :conditions [(condition "CLUSTER_OPEN" "cluster")]}
      [:endless-work] {:jobs [drain] :conditions [(condition "JOB_WAITING" "job/8")]}
      [:endless-work] {:jobs [drain] :conditions [(assoc (condition "JOB_WAITING" "job/7") :remedy "")]}
      [] {:jobs [drain] :conditions [(condition "JOB_WAITING" "job/7")]}
      [] {:jobs [drain] :conditions [(condition "DRAIN_BLOCKED" "node/2")]}
      [:endless-work] {:nodes [behind] :conditions [(condition "GROUPS_DEGRADED" "pool/cold")]}
      [] {:nodes [behind] :conditions [(condition "BACKGROUND_WRITES_STOPPED" "device/d")]}
      [:endless-work] {:pools [coded] :conditions [(condition "FRAGMENTS_DEGRADED" "pool/cold")]}
      [] {:pools [coded] :conditions [(condition "BLOCKS_LOST" "volume/db")]}
      [:silent-failure] {:jobs [(assoc drain :state "FAILED")]}
      [] {:jobs [(assoc drain :state "FAILED" :note "its volume was deleted")]})))

(deftest without-an-answer-the-verdict-is-unknown
  (is (= :unknown (:valid? (ending/check nil)))))
