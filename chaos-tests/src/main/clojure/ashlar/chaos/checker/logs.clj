(ns ashlar.chaos.checker.logs
  "No node logs an error or a stack trace that the faults do not explain.

  The logs are {node text-or-file}. An entry is a line that begins with a time and a level, and the
  lines up to the next such line."
  (:require [ashlar.chaos.checker.verdict :as verdict]
            [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (java.io BufferedReader StringReader)))

(def ^:private entry-lines-max 200)
(def ^:private excerpt-lines-max 30)

(def ^:private entry-start #"^\S+ (?:TRACE|DEBUG|INFO|WARN|ERROR) ")

(def ^:private suspicious
  #"\A\S+ ERROR |(?m)^\tat |^Exception in thread|^# A fatal error|OutOfMemoryError|Main process exited, code=(?:exited|dumped)")

(def ^:private bug
  "Never expected, whatever else an entry says."
  (re-pattern (str "invariant broken|uncaught exception|Exception in thread|A fatal error|"
                   "\\b(?:NullPointer|ClassCast|\\w*IndexOutOfBounds|ConcurrentModification|Arithmetic)Exception|"
                   "\\b(?:Assertion|OutOfMemory|StackOverflow)Error")))

(def ^:private disk-faults #{:power-loss :power-loss-all :full-disk :bit-flip :lose-disks})

(def ^:private expected
  "With :after, an entry is expected only in a run that had one of these kinds of fault."
  [{:reason "Raft could not reach a peer, or was starting or stopping"
    :pattern #"org\.apache\.ratis\.(?:protocol\.exceptions\.\w+|thirdparty\.io\.grpc\.Status\w*Exception)"}
   {:reason "Raft stopped the appender of a leader that had just seen a higher term"
    :pattern #"\A.*LogAppenderDaemon failed\n.*IllegalStateException: currentTerm: expected =="}
   {:reason "the watchdog reported a stall"
    :pattern #"\A.* StallWatchdog: (?:stalled|thread dump):"}
   {:reason "a device failed or was full"
    :after disk-faults
    :pattern #"\A.*(?:failed and takes no more I/O|is taken out: |: leaving the group: )"}
   {:reason "a device hung for so long that its replicas left their groups"
    :after #{:hung-disk}
    :pattern #"\A.*: leaving the group: device \S+ has stopped completing writes"}
   {:reason "the metadata disk failed or was full"
    :after (disj disk-faults :bit-flip :lose-disks)
    :pattern #"Input/output error|No space left on device|Read-only file system"}])

(defn reader
  ^BufferedReader [log]
  (io/reader (if (string? log) (StringReader. log) log)))

(defn- entries [lines]
  (lazy-seq
   (when-let [[line & more] (seq lines)]
     (let [[continuation later] (split-with #(not (re-find entry-start %)) more)]
       (cons (cons line continuation) (entries later))))))

(defn- classify [kinds text]
  (when (re-find suspicious text)
    (or (when-not (re-find bug text)
          (some (fn [{:keys [reason after pattern]}]
                  (when (and (or (nil? after) (some after kinds)) (re-find pattern text))
                    reason))
                expected))
        :unexpected)))

(defn- signature
  "Equal for repetitions of an entry."
  [lines]
  (str/replace (str/join "\n" (take 2 lines)) #"\[[^]]*]|\p{XDigit}*\d\p{XDigit}*" ""))

(defn- scan [kinds findings [node log]]
  (with-open [in (reader log)]
    (reduce (fn [findings lines]
              (let [reason (some #(classify kinds (str/join "\n" %)) (partition-all entry-lines-max lines))]
                (case reason
                  nil findings
                  :unexpected (update-in findings [:unexpected (signature lines)]
                                         #(update (or % {:node node :lines (vec (take excerpt-lines-max lines)) :count 0})
                                                  :count inc))
                  (update-in findings [:expected reason] (fnil inc 0)))))
            findings
            (entries (line-seq in)))))

(defn check [logs faults]
  (let [findings (reduce (partial scan (set (map :kind faults))) {} logs)]
    (verdict/of-observed (count logs)
                         (str/join "; " (cons (format "%d logs" (count logs))
                                              (for [[reason n] (sort (:expected findings))]
                                                (format "expected %,d times: %s" n reason))))
                         (for [{:keys [node lines count]} (sort-by (comp first :lines) (vals (:unexpected findings)))]
                           (assoc (verdict/anomaly :unexpected-log-entry
                                                   (format "Node %s logged this first; %,d such entries in all." node count))
                                  :text (str/join "\n" lines))))))
