(ns ashlar.chaos.checker.register
  "Linearizability of blocks as registers, and fencing of abandoned writes.

  The workloads :register, :snapshot and :large have these calls:

    :f       invocation          completion :ok
    :write   {:key k :value n}
    :read    {:key k}            {:key k :value n}, or :value {:corrupt text}

  A key is any value that names a block. A write's value is a positive integer, unique for its key;
  0 is the block before any write. A write that a host retries can take effect twice, so either a key
  has one write in flight at a time, or each attempt is a call with a value of its own.

  With unique values no search is needed (Gibbons and Korach, Testing Shared Memories, 1997). A write
  and the reads of its value are adjacent in any linearization. One exists unless a read ends before
  its write starts, or two such groups each have a call that ends before a call of the other starts."
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.verdict :as verdict]))

(def initial-write
  "Wrote 0 before the history began."
  (calls/->Call -2 -1 nil {:type :ok}))

(defn- value-written [call] (:value (calls/argument call) 0))
(defn- value-read [call] (:value (calls/result call)))

(defn writes-by-value [block-calls]
  (assoc (calls/by-unique value-written (calls/with-f :write block-calls)) 0 initial-write))

(defn- ok-reads [block-calls]
  (filterv calls/ok? (calls/with-f :read block-calls)))

(defn- block-name [block-calls]
  (pr-str (:key (calls/argument (first block-calls)))))

(defn impossible-value
  "[type explanation] if `reader` cannot have seen the value, which `write` wrote; else nil."
  [value write reader]
  (cond
    (:corrupt value) [:corrupt-data (str "damaged or foreign data: " (:corrupt value))]
    (nil? write) [:unwritten-value (str (pr-str value) ", which nobody wrote")]
    (calls/failed? write) [:failed-write-visible (str (pr-str value) ", whose write was refused")]
    (< (:end reader) (:start write)) [:future-value (str (pr-str value) " before it was written")]))

(defn- group [write reads]
  (let [members (cons write reads)
        first-end (calls/first-to-end members)
        last-start (calls/last-to-start members)]
    {:write write
     :first-end first-end
     :last-start last-start
     :from (min (calls/deadline first-end) (:start last-start))}))

(defn- conflicts
  "Pairs [a b] of groups that must each precede the other; one pair for each a."
  [groups]
  (loop [[b & more] (sort-by :from groups)
         a nil ; of the groups so far, the one whose last call starts last
         found []]
    (if-not b
      found
      (let [a-until (:start (:last-start a) Long/MIN_VALUE)]
        (recur more
               (if (> (:start (:last-start b)) a-until) b a)
               (if (and (< (calls/deadline (:first-end b)) a-until)
                        (not (identical? a (first (peek found)))))
                 (conj found [a b])
                 found))))))

(defn- linearizability-anomalies [block-calls]
  (let [writes (writes-by-value block-calls)
        flaw (fn [read] (impossible-value (value-read read) (writes (value-read read)) read))
        {impossible true possible false} (group-by (comp some? flaw) (ok-reads block-calls))
        reads (group-by value-read possible)
        groups (for [[value write] writes
                     :when (or (calls/ok? write) (reads value))]
                 (group write (reads value)))]
    (concat
     (for [read impossible
           :let [[type text] (flaw read)]]
       (verdict/anomaly type
                        (format "A read of block %s returned %s." (block-name block-calls) text)
                        [(writes (value-read read)) read]
                        block-calls))
     (for [[a b] (conflicts groups)]
       (verdict/anomaly :stale-read
                        (format "A read of block %s returned %s after %s had replaced it."
                                (block-name block-calls) (value-written (:write a)) (value-written (:write b)))
                        (mapcat (juxt :write :first-end :last-start) [a b])
                        block-calls)))))

(defn fences
  "A function from a write to the first acknowledged write that its initiator sent to the same block
  after it had completed or abandoned that write, or to nil."
  [block-calls]
  (let [next-write (-> (group-by calls/initiator (calls/with-f :write block-calls))
                       (dissoc nil)
                       (update-vals calls/first-ok-after))]
    (fn [write]
      (when-let [after (next-write (calls/initiator write))]
        (after (:end write))))))

(defn- stale-write-anomalies [block-calls]
  (let [fence-of (fences block-calls)
        reads (group-by value-read (ok-reads block-calls))]
    (for [write (calls/with-f :write block-calls)
          :let [read (some-> (reads (value-written write)) peek)
                fence (when read (fence-of write))]
          :when (and fence (not (calls/failed? write)) (< (:end fence) (:start read)))
          :let [witness (some-> (reads (value-written fence)) calls/first-to-end)]
          ;; An acknowledged write came back only if its successor was there. If not, that was lost.
          :when (or (calls/indeterminate? write) (and witness (< (:end witness) (:start read))))]
      (verdict/anomaly :stale-write
                       (format "Block %s held %s after the same host's later write of %s was acknowledged."
                               (block-name block-calls) (value-written write) (value-written fence))
                       [write fence witness read]
                       block-calls))))

(defn- check-blocks [anomalies-of all-calls]
  (let [blocks (vals (dissoc (group-by calls/block all-calls) nil))
        reads (count (ok-reads all-calls))
        writes (calls/with-f :write all-calls)]
    (verdict/of-observed reads
                         (format "%,d reads and %,d writes (%,d indeterminate) of %,d blocks"
                                 reads (count writes) (count (filter calls/indeterminate? writes)) (count blocks))
                         (into [] (mapcat anomalies-of) blocks))))

(defn check-linearizable [all-calls]
  (check-blocks linearizability-anomalies all-calls))

(defn check-stale-writes [all-calls]
  (check-blocks stale-write-anomalies all-calls))
