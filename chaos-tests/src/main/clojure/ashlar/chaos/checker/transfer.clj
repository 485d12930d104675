(ns ashlar.chaos.checker.transfer
  "Linearizability of transfers by COMPARE AND WRITE.

  In the workload :transfer a sector holds a version of a ledger: {:id n :balances [...]}. Each id is
  unique for its key; 0 is the sector before any transfer.

    :f          invocation                            completion :ok
    :read       {:key k}                              {:key k :value version}, or :value {:corrupt text}
    :transfer   {:key k :old version :new version}

  :old is the result of an earlier read. A miscompare is :fail with the :error \"miscompare\", unless an
  earlier attempt of the same call has an unknown outcome: then it is :info.

  The transfers that took effect must form one chain of versions, which leaves one order to check."
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.register :as register]
            [ashlar.chaos.checker.verdict :as verdict]))

(defn- old-id [transfer] (:id (:old (calls/argument transfer))))
(defn- new-id [transfer] (:id (:new (calls/argument transfer))))
(defn- version-read [read] (:value (calls/result read)))

(defn- index [ledger-calls]
  (let [transfers (calls/with-f :transfer ledger-calls)]
    {:calls ledger-calls
     :transfers transfers
     :by-id (calls/by-unique new-id transfers)
     :reads (group-by (comp :id version-read) (filter calls/ok? (calls/with-f :read ledger-calls)))
     :miscompares (group-by old-id (filter #(calls/refused? % "miscompare") transfers))}))

(defn- anomaly [ledger type text evidence]
  (verdict/anomaly type
                   (format "Ledger %s: %s." (pr-str (:key (calls/argument (first (:calls ledger))))) text)
                   evidence
                   (:calls ledger)))

(defn- impossible-reads [{:keys [by-id reads] :as ledger}]
  (for [[id same-id] (dissoc reads 0)
        read same-id
        :let [version (version-read read)
              transfer (when (= version (:new (calls/argument (by-id id)))) (by-id id))
              [type text] (register/impossible-value version transfer read)]
        :when type]
    (anomaly ledger type (str "a read returned " text) [(by-id id) read])))

(defn- effective-transfers
  "Those that were acknowledged or read, by the version that they replaced."
  [{:keys [transfers reads]}]
  (group-by old-id (filter #(or (calls/ok? %) (reads (new-id %))) transfers)))

(defn- forks [ledger successors]
  (for [[id transfers] successors
        :when (next transfers)]
    (anomaly ledger :lost-update (format "%d transfers replaced version %s" (count transfers) id) transfers)))

(defn- chain
  "The transfers in the order in which they took effect. If the last version miscompared, it ends with
  the first indeterminate transfer that can explain this."
  [{:keys [transfers miscompares]} successors]
  (let [known (vec (take-while some? (iterate #(first (successors (new-id %))) (first (successors 0)))))
        last-id (if (empty? known) 0 (new-id (peek known)))]
    (into known
          (comp (filter #(and (miscompares last-id) (calls/indeterminate? %) (= last-id (old-id %)))) (take 1))
          transfers)))

(defn- order-anomalies
  "A transfer takes effect after the start of every call that precedes it in the chain, and before the
  end of every call that saw its effect."
  [{:keys [reads miscompares] :as ledger} transfers]
  (let [earlier (rest (reductions #(calls/last-to-start (list* %1 %2 (reads (old-id %2))))
                                  register/initial-write
                                  transfers))]
    (for [[transfer late] (map vector transfers earlier)
          witness (concat (filter calls/ok? [transfer]) (reads (new-id transfer)) (miscompares (old-id transfer)))
          :when (< (:end witness) (:start late))]
      (if (calls/failed? witness)
        (anomaly ledger :false-miscompare
                 (format "a transfer miscompared while version %s was current" (old-id transfer))
                 [witness transfer late])
        (anomaly ledger :stale-read
                 (format "an older version was in use after version %s had replaced it" (new-id transfer))
                 [transfer witness late])))))

(defn- anomalies [ledger-calls]
  (let [ledger (index ledger-calls)
        successors (effective-transfers ledger)]
    (or (seq (concat (impossible-reads ledger) (forks ledger successors)))
        (let [transfers (chain ledger successors)
              last-id (if (empty? transfers) 0 (new-id (peek transfers)))
              in-chain (into #{} (map new-id) transfers)]
          (concat
           (order-anomalies ledger transfers)
           (for [transfer (apply concat (vals successors))
                 :when (not (in-chain (new-id transfer)))]
             (anomaly ledger :unwritten-value
                      (format "a transfer replaced version %s, which was never current" (old-id transfer))
                      [transfer]))
           (for [miscompare ((:miscompares ledger) last-id)]
             (anomaly ledger :false-miscompare
                      (format "a transfer miscompared although nothing replaced version %s" last-id)
                      [(peek transfers) miscompare])))))))

(defn check [all-calls]
  (let [ledgers (vals (dissoc (group-by calls/block all-calls) nil))
        transfers (calls/with-f :transfer all-calls)
        committed (count (filter calls/ok? transfers))]
    (verdict/of-observed committed
                         (format "%,d transfers (%,d committed, %,d indeterminate) on %,d ledgers"
                                 (count transfers) committed (count (filter calls/indeterminate? transfers))
                                 (count ledgers))
                         (into [] (mapcat anomalies) ledgers))))
