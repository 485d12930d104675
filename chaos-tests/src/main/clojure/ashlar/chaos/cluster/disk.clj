(ns ashlar.chaos.cluster.disk
  "Faults in the directory of a node on this machine."
  (:require [clojure.java.io :as io])
  (:import (io.ashlar.systemtests.cluster Program)
           (java.io File RandomAccessFile)
           (java.time Duration)
           (java.util Arrays Random)))

(def ^:private block-bytes 4096)

(def ^:private first-payload-block
  "Where a device's journal ends."
  (+ (quot (* 64 1024 1024) block-bytes) 2))

(defn fill!
  "Takes all free space of a node's own file system."
  [^File directory]
  (let [filler (io/file directory "filler")
        most (- (.getUsableSpace directory) (* 8 1024 1024))]
    (.orThrow (Program/run (Duration/ofMinutes 1) {} ["fallocate" "-l" (str most) (str filler)]))
    ;; Ends with ENOSPC, or after 16 steps of each size: the node releases its reserve meanwhile.
    (Program/run (Duration/ofMinutes 1) {}
                 ["sh" "-c" (str "for size in 16777216 1048576 65536 4096; do "
                                 "for step in $(seq 16); do "
                                 "fallocate -o $(stat -c %s \"$0\") -l $size \"$0\" || break; "
                                 "done; done")
                  (str filler)])))

(defn free! [directory]
  (io/delete-file (io/file directory "filler") true))

(defn- device [directory seed]
  (io/file directory (if (even? seed) "data" "data2")))

(defn destroy!
  "Empties the payload file and the index of one of two devices."
  [directory seed]
  (doseq [^File file (cons (io/file (device directory seed) "blocks")
                           (file-seq (io/file (device directory seed) "db")))
          :when (.isFile file)]
    (spit file "")))

(defn flip-bits!
  "Flips a bit in each of up to 50 blocks that hold data, or once did, on one of two devices."
  [directory seed]
  (with-open [file (RandomAccessFile. (io/file (device directory seed) "blocks") "rw")]
    (let [random (Random. (long seed))
          block (byte-array block-bytes)
          zeros (byte-array block-bytes)
          written? (fn [index]
                     (.seek file (* index block-bytes))
                     (.readFully file block)
                     (not (Arrays/equals block zeros)))
          written (filterv written? (take 8192 (range first-payload-block
                                                      (quot (.length file) block-bytes))))]
      (dotimes [_ (min 50 (count written))]
        (let [at (+ (* (long (written (.nextInt random (count written)))) block-bytes)
                    (.nextInt random block-bytes))]
          (.seek file at)
          (let [flipped (bit-flip (.read file) (.nextInt random 8))]
            (.seek file at)
            (.write file (int flipped))))))))
