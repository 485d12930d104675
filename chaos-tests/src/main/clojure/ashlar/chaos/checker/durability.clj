(ns ashlar.chaos.checker.durability
  "A volume with `replicated` durability loses nothing but what it may lose: writes that were not
  flushed when the second node lost its page cache. The start of such a fault has :cache-loss?.

  The workload :cached has the calls of `ashlar.chaos.checker.register`, and :flush, which covers
  all writes that were acknowledged before it. A block has one writer, whose values increase."
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.register :as register]
            [ashlar.chaos.checker.verdict :as verdict]
            [ashlar.chaos.waits :as waits]))

(defn- value-written [write] (:value (calls/argument write) 0))

(defn- exposed?
  "Whether a cache loss occurred between the start of a write and the end of a later call."
  [losses write call]
  (let [period {:from (calls/start-time write) :to (calls/end-time call)}]
    (some #(waits/overlap? period %) losses)))

(defn- newest-before
  "A function from a position to the proof with the highest value of those that ended before it.
  A proof is {:write :by}: the call :by shows that the write had taken effect."
  [proofs]
  (let [higher #(max-key (comp value-written :write) %1 %2)
        sorted (sort-by (comp :end :by) proofs)
        index (into (sorted-map) (map vector (map (comp :end :by) sorted)
                                      (when (seq sorted) (reductions higher sorted))))]
    (fn [position] (some-> (rsubseq index < position) first val))))

(defn- findings
  "For each read that returned too old a value, an anomaly, or :permitted."
  [losses flush-after block-calls]
  (let [writes (register/writes-by-value block-calls)
        write-of #(writes (:value (calls/result %)))
        acknowledged (filter calls/ok? (calls/with-f :write block-calls))
        flaw #(register/impossible-value (:value (calls/result %)) (write-of %) %)
        reads (filter calls/ok? (calls/with-f :read block-calls))
        newest-written (newest-before (for [write acknowledged] {:write write :by write}))
        newest-read (newest-before (for [read (remove flaw reads)
                                         :when (:invocation (write-of read))]
                                     {:write (write-of read) :by read}))
        newest-flushed (newest-before (for [write acknowledged
                                            :let [flush (flush-after (:end write))]
                                            :when (and flush (not (exposed? losses write flush)))]
                                        {:write write :by flush}))]
    (for [read reads
          :let [value (:value (calls/result read))
                [type text] (flaw read)
                missed (fn [newest]
                         (when-let [proof (newest (:start read))]
                           (when (< value (value-written (:write proof))) proof)))
                report (fn [type text evidence]
                         (verdict/anomaly type
                                          (format "A read of block %s returned %s."
                                                  (:key (calls/argument read)) text)
                                          (conj evidence (write-of read) read)
                                          block-calls))
                flushed (when-not type (missed newest-flushed))
                ;; An indeterminate write may take effect until a later one is acknowledged.
                cached (when-not type
                         (keep missed (cond-> [newest-written]
                                        (calls/ok? (write-of read)) (conj newest-read))))
                lost (first (remove #(exposed? losses (:write %) read) cached))]
          :when (or type flushed (seq cached))]
      (cond
        type (report type text [])
        flushed (report :flushed-write-lost
                        (format "%s after %s was flushed" value (value-written (:write flushed)))
                        [(:write flushed) (:by flushed)])
        lost (report :cached-write-lost
                     (format "%s after %s, although at most one node had lost its cache"
                             value (value-written (:write lost)))
                     [(:write lost) (:by lost)])
        :else :permitted))))

(defn check [all-calls faults]
  (let [losses (filterv :cache-loss? faults)
        flushes (calls/with-f :flush all-calls)
        blocks (vals (dissoc (group-by calls/block all-calls) nil))
        {permitted true anomalies false}
        (group-by #(= :permitted %) (mapcat (partial findings losses (calls/first-ok-after flushes)) blocks))
        reads (count (filter calls/ok? (calls/with-f :read all-calls)))]
    (verdict/of-observed reads
                         (format "%,d reads and %,d flushes; %,d reads missed unflushed writes after %d cache losses"
                                 reads (count (filter calls/ok? flushes)) (count permitted) (count losses))
                         anomalies)))
