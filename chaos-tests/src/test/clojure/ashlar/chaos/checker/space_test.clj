(ns ashlar.chaos.checker.space-test
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.space :as space]
            [ashlar.chaos.histories :as histories]
            [clojure.test :refer [are deftest]]))

(defn- sample [seconds & {:as device}]
  {:time (* seconds 1000000000) :devices [(merge {:node 1 :id "d" :writable false} device)]})

(deftest only-a-fault-makes-a-device-unwritable
  (let [full {:kind :full-disk :nodes [1] :from 10 :to 20}]
    (are [expected samples faults] (= expected (:valid? (space/check samples (calls/faults (histories/history faults)))))
      true [(sample 5 :writable true)] []
      false [(sample 5)] []
      true [(sample 15) (sample 25)] [full]
      true [(sample 500)] [(assoc full :to nil)]
      false [(sample 5)] [full]
      false [(sample 90)] [full]
      false [(sample 15 :node 2)] [full]
      false [(sample 15)] [(assoc full :kind :kill)]
      true [(sample 5 :writable true) (sample 6 :failure "I/O error") (sample 7 :writable nil)] []
      :unknown [] [])))
