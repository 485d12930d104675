(ns ashlar.chaos.store
  "Writes a run to a directory: report.html, results.edn, history.edn.gz and logs/."
  (:require [ashlar.chaos.checker.logs :as logs]
            [ashlar.chaos.report :as report]
            [clojure.java.io :as io])
  (:import (java.util.zip GZIPOutputStream)))

(def ^:private format-version 1)

(defn- write-lines! [target values]
  (with-open [out (io/writer target)]
    (binding [*out* out *flush-on-newline* false *print-length* nil *print-level* nil]
      (run! prn values))))

(defn save!
  "Returns the report's file."
  [directory {:keys [history options] :as run} results]
  (let [file #(doto (io/file (str directory) %) io/make-parents)
        report (file "report.html")]
    (spit report (report/page run results))
    (write-lines! (file "results.edn") [(assoc results :version format-version :seed (:seed options))])
    (write-lines! (GZIPOutputStream. (io/output-stream (file "history.edn.gz"))) history)
    (doseq [[node log] (:logs run)]
      (with-open [in (logs/reader log)]
        (io/copy in (file (str "logs/node" node ".log")))))
    report))
