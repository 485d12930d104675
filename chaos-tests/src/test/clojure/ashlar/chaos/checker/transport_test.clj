(ns ashlar.chaos.checker.transport-test
  "A run that was meant for UCX does not pass on TCP."
  (:require [ashlar.chaos.checker :as checker]
            [ashlar.chaos.checker-test :refer [good-run]]
            [clojure.test :refer [are deftest is]]))

(defn- sample [transport ucx-bytes tcp-bytes & {:as more}]
  [(merge {:from 1 :to 2 :transport transport :ucxBytes ucx-bytes :tcpBytes tcp-bytes :fallbacks 0} more)])

(def ^:private down [{:from 1 :to 2}])

(defn- check [before during after]
  (-> good-run
      (assoc :options {:transport :ucx} :links {:before before :during during :after after})
      checker/check
      (get-in [:checkers :transport])))

(deftest links-use-ucx-before-and-after-and-for-most-data
  (are [expected before after] (= expected (:valid? (check before [] after)))
    true (sample "ucx" 0 500) (sample "ucx" 100 510)
    false (sample "tcp" 0 0) (sample "ucx" 100 0)
    false (sample "ucx" 0 0) (sample "tcp" 100 0)
    false (sample "ucx" 0 0) down
    :unknown (sample "ucx" 0 0) (sample "ucx" 100 200)
    :unknown (sample "ucx" 100 0) (sample "ucx" 100 0)
    :unknown nil nil))

(deftest counts-across-restarts
  (is (= "130 bytes over UCX (shm), 7 over TCP, 1 fallbacks"
         (:summary (check (sample "ucx" 10 0 :medium "shm")
                          [(sample "tcp" 110 5 :fallbacks 1) down (sample "ucx" 20 2)]
                          (sample "ucx" 30 2))))))

(deftest gives-the-reason-of-the-node
  (is (= "After the faults, the link from node 1 to node 2 used tcp: no route."
         (-> (check (sample "ucx" 0 0) [] (sample "tcp" 1 0 :reason "no route")) :anomalies first :explanation))))
