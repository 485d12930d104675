(ns ashlar.chaos.workload-test
  (:require [ashlar.chaos.workload.blocks :as blocks]
            [ashlar.chaos.workload.transfer :as transfer]
            [clojure.test :refer [deftest is]]))

(def ^:private register {:volume {:id 3} :sector 8 :length 4096})

(defn- torn [first-data second-data]
  (let [half (quot (count first-data) 2)]
    (byte-array (concat (take half first-data) (drop half second-data)))))

(deftest a-block-holds-its-value
  (is (= 77 (blocks/decode register (blocks/encode register 77))))
  (is (= 0 (blocks/decode register (byte-array 4096)))))

(deftest torn-and-misdirected-blocks-are-corrupt
  (doseq [data [(torn (blocks/encode register 1) (blocks/encode register 2))
                (torn (byte-array 4096) (blocks/encode register 2))
                (blocks/encode (assoc register :sector 16) 1)
                (blocks/encode (assoc register :volume {:id 4}) 1)]]
    (is (:corrupt (blocks/decode register data)))))

(deftest sectors-out-of-place-within-an-extent-are-corrupt
  (let [[head more] (split-at 1024 (blocks/encode register 1))]
    (is (:corrupt (blocks/decode register (byte-array (concat head (drop 512 more) (take 512 more))))))))

(deftest a-sector-holds-a-ledger
  (let [version {:id 5 :balances [-3 3 0 0 0 0 0]}]
    (is (= version (transfer/decode (transfer/encode version))))
    (is (= {:id 0 :balances (repeat 7 0)} (transfer/decode (byte-array 512))))
    (is (:corrupt (transfer/decode (torn (transfer/encode version) (byte-array 512)))))))
