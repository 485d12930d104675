(ns ashlar.chaos.store-test
  (:require [ashlar.chaos.checker :as checker]
            [ashlar.chaos.checker-test :refer [good-run]]
            [ashlar.chaos.checker.register-test :refer [model r w]]
            [ashlar.chaos.histories :as histories]
            [ashlar.chaos.report :as report]
            [ashlar.chaos.store :as store]
            [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.string :as str]
            [clojure.test :refer [deftest is]])
  (:import (java.util.zip GZIPInputStream)))

(defn- page [changes]
  (let [run (merge good-run changes)]
    (report/page run (checker/check run))))

(deftest saves-a-run-so-that-it-can-be-read-again
  (let [directory (io/file "target" "store-test")
        results (checker/check good-run)
        report (store/save! directory good-run results)
        history (slurp (GZIPInputStream. (io/input-stream (io/file directory "history.edn.gz"))))]
    (is (str/includes? (slurp report) "Seed 4711"))
    (is (= (:history good-run) (map edn/read-string (str/split-lines history))))
    (is (= results (dissoc (edn/read-string (slurp (io/file directory "results.edn"))) :version :seed)))
    (is (= ((:logs good-run) 1) (slurp (io/file directory "logs" "node1.log"))))))

(deftest shows-the-calls-that-prove-an-anomaly
  (let [html (page {:history (histories/history (w 0 1 1) (w 2 3 2) (r 4 5 2) (r 6 7 1))})]
    (is (str/includes? html "returned 1 after 2 had replaced it"))
    (is (str/includes? html "<tr class=\"evidence\"><td>6</td><td>6.0000</td>"))))

(deftest text-stays-text
  (let [text "\"><script>x</script>&"
        html (page {:history (histories/history (r 0 1 {:corrupt text})
                                                {:kind :kill :from 0 :to 1 :detail text})
                    :logs {text (str "T ERROR " text)}
                    :problems [text]
                    :options {:seed text}})]
    (is (not (str/includes? html "<script")))
    (is (str/includes? html "&quot;&gt;&lt;script&gt;x&lt;/script&gt;&amp;"))))

(deftest the-page-does-not-grow-with-the-anomalies
  (is (< (count (page {:history (histories/generate model 1 30000 0.5)
                       :logs {1 (str "T ERROR " (str/join (repeat 1000000 "x")))}}))
         300000)))
