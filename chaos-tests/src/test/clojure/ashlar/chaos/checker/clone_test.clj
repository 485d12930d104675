(ns ashlar.chaos.checker.clone-test
  (:require [ashlar.chaos.checker.clone :as clone]
            [ashlar.chaos.histories :as histories]
            [clojure.test :refer [are deftest]]))

(defn- w [volume block value & {:as more}]
  [:write-block {:volume volume :block block :value value} more])

(defn- r [volume blocks]
  [:read-volume {:volume volume} {:result {:blocks blocks}}])

(def ^:private take-it [:take-snapshot {:volume "a" :name "s"}])
(def ^:private roll-back [:roll-back {:volume "a" :name "s"}])
(def ^:private clone-it [:clone {:volume "b" :source "a"}])

(defn- in-turn [steps]
  (map-indexed (fn [index [f argument more]]
                 (histories/call :clone f (* 2 index) (inc (* 2 index)) argument (or more {})))
               steps))

(deftest judges-known-histories
  (are [expected steps] (= expected (histories/anomalies clone/check (in-turn steps)))
    [] [(r "a" {}) (w "a" 0 1 :type :info) (w "a" 0 1) (r "a" {0 1})]
    [] [(w "a" 0 1) clone-it (w "a" 1 2) (w "b" 2 3) (r "b" {0 1 2 3}) (r "a" {0 1 1 2})]
    [] [(w "a" 0 1) take-it (w "a" 0 2) (w "a" 1 3) roll-back (r "a" {0 1})]
    [:wrong-contents] [(w "a" 0 1) clone-it (w "a" 1 2) (r "b" {0 1 1 2})]
    [:wrong-contents] [(w "a" 0 1) clone-it (r "b" {})]
    [:wrong-contents] [(w "a" 0 1) take-it (w "a" 1 3) roll-back (r "a" {0 1 1 3})]
    :unknown [(w "a" 0 1)]))
