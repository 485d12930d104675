(ns ashlar.chaos.report.timeline
  "Latency over time as SVG, one plot per workload, with the faults drawn in. Calls that fall on the
  same dot are drawn once, so the size does not grow with the history."
  (:require [ashlar.chaos.calls :as calls]
            [clojure.math :as math]
            [clojure.string :as str]))

(def ^:private left 130)
(def ^:private plot-width 1020)
(def ^:private plot-height 144)
(def ^:private lane-height 15)
(def ^:private axis-height 26)
(def ^:private dot 3)
(def ^:private faults-max 3000)

(def ^:private decades ["0.1 ms" "1 ms" "10 ms" "100 ms" "1 s" "10 s" "100 s"])
(def ^:private latency-min-nanos 1e5)

(defn- x [duration time]
  (+ left (long (* plot-width (min 1.0 (/ (double time) duration))))))

(defn- y [latency]
  (let [level (/ (math/log10 (max 1.0 (/ latency latency-min-nanos))) (dec (count decades)))]
    (long (* plot-height (- 1.0 (min 1.0 level))))))

(defn- dots [duration same-outcome]
  (let [snap #(* dot (quot % dot))
        position (fn [call] [(snap (x duration (calls/start-time call)))
                             (snap (y (- (calls/end-time call) (calls/start-time call))))])]
    (str/join (for [[px py] (sort (into #{} (map position) same-outcome))]
                (str "M" px " " py "h" dot)))))

(defn- band [duration {:keys [from to majority?]} class top height]
  [:rect {:class (str class (when-not majority? " outage"))
          :x (x duration from)
          :y top
          :width (max 1 (- (x duration to) (x duration from)))
          :height height}])

(defn- time-axis [duration top]
  (let [seconds (/ duration 1e9)
        step (or (first (filter #(<= (/ seconds %) 12) [1 2 5 10 15 30 60 120 300 600 1800 3600]))
                 (* 3600 (long (math/ceil (/ seconds 12 3600)))))]
    (for [second (range 0 seconds step)
          :let [px (x duration (* 1e9 second))]]
      (list [:line {:x1 px :x2 px :y1 0 :y2 (+ top 4)}]
            [:text {:x px :y (+ top 16) :text-anchor "middle"} (str second " s")]))))

(defn- figure [title height & content]
  [:figure
   [:figcaption title]
   [:svg {:viewBox (format "0 -8 %d %d" (+ left plot-width 20) (+ height axis-height 8)) :role "img" :aria-label title}
    content]])

(defn- plot [duration faults title same-workload]
  (let [by-outcome (group-by calls/outcome same-workload)]
    (figure title plot-height
            (map #(band duration % "band" 0 plot-height) faults)
            (for [[i label] (map-indexed vector decades)
                  :let [py (y (* latency-min-nanos (math/pow 10 i)))]]
              (list [:line {:x1 left :x2 (+ left plot-width) :y1 py :y2 py}]
                    [:text {:x (- left 8) :y (+ py 4) :text-anchor "end"} label]))
            (time-axis duration plot-height)
            (for [outcome [:ok :fail :info]]
              [:path {:class (name outcome) :stroke-width dot :d (dots duration (by-outcome outcome))}]))))

(defn- describe [{:keys [kind nodes detail from to]}]
  (str (format "%s at %.1f s" (name kind) (/ from 1e9))
       (when (not= calls/never to) (format " for %.1f s" (/ (- to from) 1e9)))
       (when (seq nodes) (str ", node " (str/join ", " nodes)))
       (when (seq detail) (str ": " detail))))

(defn- lanes [duration faults]
  (let [by-kind (sort-by key (group-by :kind faults))
        height (* lane-height (count by-kind))]
    (figure "faults" height
            (time-axis duration height)
            (for [[i [kind same-kind]] (map-indexed vector by-kind)
                  :let [top (* i lane-height)]]
              (list [:text {:x (- left 8) :y (+ top 11) :text-anchor "end"} (name kind)]
                    (for [fault same-kind]
                      (conj (band duration fault "fault" (+ top 2) (- lane-height 4)) [:title (describe fault)])))))))

(defn figures [history]
  (let [duration (max 1 (:time (peek history) 1))
        all-faults (calls/faults history)
        faults (take faults-max all-faults)]
    (list
     (when (seq faults) (lanes duration faults))
     (when (> (count all-faults) faults-max) [:p (format "Only the first %,d faults are drawn." faults-max)])
     (for [[workload same-workload] (sort-by key (group-by calls/workload (filter :completion (calls/pair history))))]
       (plot duration faults (name workload) same-workload)))))
