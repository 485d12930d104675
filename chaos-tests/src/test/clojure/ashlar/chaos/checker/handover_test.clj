(ns ashlar.chaos.checker.handover-test
  (:require [ashlar.chaos.checker.handover :as handover]
            [ashlar.chaos.histories :as histories]
            [clojure.test :refer [are deftest]]))

(defn- w [host from to value & {:as more}]
  (histories/call :handover :probe-write from to {:key 0 :value value} (assoc more :host host)))

(defn- r [host from to value]
  (histories/call :handover :probe-read from to {:key 0} :host host :result {:key 0 :value value}))

(defn- unmap [from to & {:as more}]
  (histories/call :handover :unmap from to {:host "a"} (or more {})))

(def ^:private refused (w "a" 20 21 99 :type :info))

(deftest judges-known-histories
  (are [expected specs] (= expected (histories/anomalies handover/check specs))
    [] [(w "a" 0 1 1) (unmap 2 3) (r "b" 4 5 1) refused]
    [] [(w "a" 0 9 1 :type :info) (unmap 2 3) (r "b" 4 5 1) refused]
    [] [(w "a" 0 9 1 :type :info) (unmap 2 3) (r "b" 4 5 0) refused]
    [] [(unmap 0 1 :type :info) (w "a" 2 3 1) (unmap 4 5) (r "b" 6 7 1) refused]
    [:access-after-unmap] [(unmap 0 1) (w "a" 2 3 1)]
    [:access-after-unmap] [(unmap 0 1) (r "a" 2 3 0)]
    [:access-after-unmap] [(unmap 0 1 :type :fail :error "not_found") (r "a" 2 3 0)]
    [:access-after-unmap] [(unmap 0 1) (w "a" 2 3 1 :type :info) (r "b" 4 5 1)]
    [:stale-read] [(w "a" 0 1 1 :type :info) (unmap 2 3) (w "b" 4 5 2) (r "b" 6 7 1)]
    [:stale-read] [(w "a" 0 1 1 :type :info) (unmap 2 3) (r "b" 4 5 0) (r "b" 6 7 1)]
    :unknown [(w "a" 0 1 1) (r "a" 2 3 1)]))
