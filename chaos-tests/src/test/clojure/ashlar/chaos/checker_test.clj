(ns ashlar.chaos.checker-test
  "The checkers of progress, replicas and logs, and the verdict of a whole run."
  (:require [ashlar.chaos.checker :as checker]
            [ashlar.chaos.checker.register-test :refer [r w]]
            [ashlar.chaos.histories :as histories]
            [clojure.test :refer [are deftest is]]))

(def good-run
  {:history (histories/history (w 0 1 1) (r 2 3 1))
   :logs {1 "2026-12-01T10:00:00.000Z INFO  [main] Main: ready\n"}
   :replicas {:groups [{:id "1.0" :wanted 2 :digests {1 {"c" "aa"} 2 {"c" "aa"}}}]}
   :samples [{:time 0 :devices [{:node 1 :id "d" :writable true}]}]
   :work {:jobs []}
   :options {:seed 4711}})

(defn- validity [id & {:as changes}]
  (get-in (checker/check (merge good-run changes)) [:checkers id :valid?]))

(defn- fault [kind from to majority? & {:as more}]
  (merge {:kind kind :from from :to to :majority? majority?} more))

(deftest the-worst-verdict-is-the-runs
  (are [expected changes] (= expected (:valid? (checker/check (merge good-run changes))))
    true {}
    :unknown {:history []}
    :unknown {:problems ["a fault could not be injected"]}
    :unknown {:history (histories/history (w 0 1 1) (w 2 3 1) (r 4 5 1))}
    false {:samples [{:time 0 :devices [{:node 1 :id "d" :writable false}]}]}
    false {:work {:jobs [{:id 1 :kind "REBUILD" :state "RUNNING"}]}}
    false {:history (histories/history (w 0 1 1) (r 2 3 1) {:kind :kill :promise "ok-to-stop" :from 4 :to 9}
                                       (assoc (r 5 6 1) :type :fail))}
    false {:violations ["StatSN out of order"] :problems ["also this"]}
    false {:history (histories/history (w 0 1 1) (r 2 3 1) (w 4 5 2 :type :fail :hard-error? true))}))

(deftest the-summary-shows-the-calls-of-an-anomaly
  (let [history (histories/history (w 0 1 1) (w 2 3 2 :type :fail :error "refused") (r 4 5 2))
        lines (checker/summary (checker/check (assoc good-run :history history)))]
    (is (some #(re-find #"2\.000 +3\.000 .* write .* fail refused" %) lines))
    (is (some #(re-find #"\* +4\.000 +5\.000 .* read .* ok" %) lines))))

(deftest an-analysis-that-times-out-is-unknown
  (let [racing (for [i (range 60)]
                 (histories/call :admin (if (even? i) :create :delete) (/ i 100) (+ 1 (/ i 100)) {:name "v"}))
        results (checker/check (assoc good-run
                                      :history (histories/history racing)
                                      :options {:analysis-timeout-seconds 0.2}))]
    (is (= :unknown (:valid? results)))
    (is (re-find #"timed out" (get-in results [:checkers :administration :summary])))))

(deftest progress-is-required-only-with-a-majority
  (let [retries (for [t (range 0 70 10)] (w t (+ t 9) (inc t) :type :info))
        other-block (for [t (range 0 70 2)] (histories/call :register :write t (inc t) {:key 8 :value (inc t)}))]
    (are [expected specs] (= expected (validity :progress :history (histories/history specs)))
      true [(w 0 59 1)]
      false [(w 0 61 1)]
      false [(w 0 61 1) (fault :kill 1 60 true)]
      true [(w 0 100 1) (fault :kill-all 45 50 false)]
      false [(w 0 120 1) (fault :kill-all 5 50 false)]
      true [(w 0 200 1) (fault :kill-all 5 150 false) (fault :pause 10 20 false)]
      true [(w 0 200 1) (fault :kill-all 5 nil false)]
      false [retries (r 70 71 0)]
      false [retries other-block]
      true [(w 0 1 1 :type :info) (w 100 101 2)]
      true [retries (w 33 34 100)]
      :unknown [(w 0 1 1 :type :info)])))

(deftest counts-operations-and-pauses
  (let [results (checker/check (assoc good-run :history (histories/history
                                                         (fault :kill 1 5 true :alone? true) (w 0.5 3.5 1)
                                                         (fault :kill 10 20 true) (fault :pause 11 15 false)
                                                         (w 10.5 14.5 2 :type :info) (w 15.5 18.5 3)
                                                         (fault :move 30 31 true) (w 30 34 4 :impatient? true))))]
    (is (= [{:workload :register :protocol nil :f :write :ok 3 :fail 0 :info 1}] (:operations results)))
    (is (= {:kill {:count 2 :alone 3.0 :with-majority 3.0 :any 8.0}
            :pause {:count 1 :alone nil :with-majority nil :any 8.0}
            :move {:count 1 :alone nil :with-majority 0.0 :any 0.0}}
           (:pauses results)))
    (is (= 3.0 (:longest-pause results)))))

(deftest long-pauses-are-listed-and-fail-nothing
  (let [results (checker/check (assoc good-run :history (histories/history
                                                         (fault :pause 1 9 true :nodes [2])
                                                         (w 0.5 7.5 1) (r 2 8 1) (w 10 14 2)
                                                         (fault :kill-all 20 30 false) (w 21 35 3))))]
    (is (true? (:valid? results)))
    (is (= [{:at 0.5 :seconds 7.0 :workload :register :protocol nil :f :write :attempts nil
             :faults [{:kind :pause :nodes [2] :offset 0.5}]}]
           (:long-pauses results)))
    (is (some #(re-find #"7\.00 s +register write +pause 2 at \+0\.5 s" %) (checker/summary results)))))

(deftest replicas-must-be-equal-and-complete
  (are [expected digests] (= expected (validity :replicas :replicas {:groups [{:id "1.0" :wanted 2 :digests digests}]}))
    false {1 {"c" "aa"} 2 {"c" "bb"}}
    false {1 {} 2 {"c" "aa"}}
    :unknown {1 {"c" "aa"}}
    :unknown {1 {} 2 {}})
  (is (= :unknown (validity :replicas :replicas {:error "not healthy"}))))

(deftest log-entries-need-an-explanation
  (let [raft "T ERROR [t] RaftServer: failed\norg.apache.ratis.protocol.exceptions.ServerNotReadyException: x\n\tat a.B.c"
        device "T ERROR [t] Failure: d1 failed and takes no more I/O: fsync"
        hung "T ERROR [t] Resignation: 1.4: leaving the group: device d1 has stopped completing writes"]
    (are [expected log] (= expected (validity :logs :logs {1 log}))
      true "T WARN  [t] Leases: node 2 is silent\nT INFO  [t] Main: no ERROR here"
      true raft
      true "T WARN  [t] X: LogAppenderDaemon failed\njava.lang.IllegalStateException: currentTerm: expected == 4\n\tat a.B.c"
      false (str raft "\nCaused by: java.lang.NullPointerException")
      false (str raft "\nT ERROR [t] BlockRepair: 1.0: no member has an intact copy of c")
      false "T WARN  [t] X: odd\r\njava.lang.IllegalStateException\r\n\tat a.B.c\r\n"
      false "T INFO  [t] Main: ready\n# A fatal error has been detected by the Java Runtime Environment"
      false hung
      false device)
    (are [expected log] (= expected (validity :logs :logs {1 log} :history (histories/history (fault :hung-disk 0 1 true))))
      true hung
      false device)
    (is (true? (validity :logs :logs {1 device} :history (histories/history (fault :power-loss 0 1 true)))))
    (is (true? (validity :logs
                         :logs {1 "T ERROR [t] Resignation: 1.0: leaving the group: device d1 is full"}
                         :history (histories/history (fault :full-disk 0 1 false)))))
    (is (= :unknown (validity :logs :logs nil)))))
