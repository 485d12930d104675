(ns ashlar.chaos.checker.truth-test
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.truth :as truth]
            [ashlar.chaos.histories :as histories]
            [clojure.test :refer [are deftest]]))

(defn- r [from to block & {:as more}]
  (histories/call :register :read from to {:key block} more))

(defn- anomalies [specs samples]
  (let [history (histories/history specs)]
    (mapv :type (:anomalies (truth/check (calls/pair history) (calls/faults history) samples)))))

(deftest every-block-is-read-while-the-promised-nodes-are-down
  (let [stop {:kind :kill :nodes [2] :promise "ok-to-stop" :from 10 :to 100}]
    (are [expected specs] (= expected (anomalies specs []))
      [] [stop (r 11 12 1) (r 13 14 2)]
      [] [stop (r 11 41 1 :type :fail) (r 42 43 1)]
      [:broken-promise] [stop (r 11 12 1) (r 13 43 2 :type :fail)]
      [:broken-promise] [stop (r 11 41 1 :type :fail) (r 42 43 2)]
      [:broken-promise] [stop (r 11 41 1 :type :fail) (r 101 102 1)]
      [] [(dissoc stop :promise) (r 11 41 1 :type :fail)]
      [] [stop (r 1 9 1 :type :fail)])))

(deftest health-names-the-volume-of-a-medium-error
  (let [failed (r 10 11 1 :type :fail :medium-error "db")
        health (fn [seconds code subject] {:time (* seconds 1000000000) :conditions [{:code code :subject subject}]})]
    (are [expected samples] (= expected (anomalies [failed] samples))
      [] [(health 12 "BLOCKS_LOST" "volume/db")]
      [:unreported-loss] []
      [:unreported-loss] [(health 9 "BLOCKS_LOST" "volume/db")]
      [:unreported-loss] [(health 12 "BLOCKS_LOST" "volume/other")]
      [:unreported-loss] [(health 12 "VOLUME_HELD" "volume/db")])))
