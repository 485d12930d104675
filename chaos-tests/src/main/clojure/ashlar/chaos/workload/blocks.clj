(ns ashlar.chaos.workload.blocks
  "Blocks as registers. Each sector repeats its address and the value, so that a torn or misdirected
  write is recognized. A register is {:key :volume :sector :length}."
  (:require [ashlar.chaos.client :as client])
  (:import (java.nio ByteBuffer)
           (java.util Arrays HexFormat)))

(defn- address ^long [{:keys [volume sector]}]
  (bit-or (bit-shift-left (long (:id volume)) 32) (long sector)))

(defn encode
  "The contents for a value; 0 is a block that was never written."
  ^bytes [register ^long value]
  (let [buffer (ByteBuffer/allocate (:length register))
        address (address register)]
    (while (and (pos? value) (.hasRemaining buffer))
      (-> buffer
          (.putLong (+ address (quot (.position buffer) (long client/sector-bytes))))
          (.putLong value)))
    (.array buffer)))

(defn corrupt
  "Describes contents that differ from what their beginning implies."
  [^bytes data ^bytes expected]
  (let [at (Arrays/mismatch data expected)
        hex #(.formatHex (HexFormat/of) data (int %) (int (min (alength data) (+ (long %) 16))))]
    {:corrupt (format "begins with %s, has %s at byte %d" (hex 0) (hex at) at)}))

(defn decode
  "The value, or {:corrupt text}."
  [register ^bytes data]
  (let [value (.getLong (ByteBuffer/wrap data) 8)
        ^bytes expected (encode register value)]
    (if (Arrays/equals data expected) value (corrupt data expected))))

(defn read! [process host {:keys [key volume sector length] :as register}]
  (process {:f :read :value {:key key}}
           #(client/read! host volume sector length
                          (fn [data] {:key key :value (decode register data)}))))

(defn write! [process host {:keys [key volume sector] :as register} value]
  (process {:f :write :value {:key key :value value}}
           #(client/write! host volume sector (encode register value))))
