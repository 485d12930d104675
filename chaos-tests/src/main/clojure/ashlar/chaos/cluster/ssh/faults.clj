(ns ashlar.chaos.cluster.ssh.faults
  "The shell scripts that inject a fault on a server, and undo it."
  (:require [ashlar.chaos.cluster.ssh.program :refer [shell-command]]
            [clojure.string :as str])
  (:import (java.net Inet6Address InetSocketAddress)))

(def undo-seconds
  "After this time a server undoes a fault by itself."
  120)

(def unsupported
  {:power-loss "it needs control of the disks' write caches"
   :slow-node "it would keep a replica of every volume out of sync for minutes"
   :full-disk "it would fail writes to other volumes"
   :hung-disk "it needs control of the disks"
   :small-mtu "it needs control of the network between the nodes"
   :bit-flip "it would damage the data of other volumes"
   :clock-jump "it would expire the trash and scheduled snapshots of other volumes"
   :split "it needs pools of its own, which would change the placement of other replicas"
   :lose-disks "it would destroy replicas of other volumes"
   :replace-node "it would destroy a replica of every volume"})

(def ^:private service-scripts
  ;; The stop after a kill keeps systemd from restarting the node.
  {:kill ["systemctl kill --kill-who=main --signal=KILL ashlar && systemctl stop ashlar" "systemctl start ashlar"]
   :pause ["systemctl kill --signal=STOP ashlar" "systemctl kill --signal=CONT ashlar || ! systemctl is-active ashlar"]
   :restart ["systemctl stop ashlar" "systemctl start ashlar"]})

(def ^:private tcp
  "By number: a minimal server has no /etc/protocols."
  6)

(defn- rules
  "[family selector] of routing rules for what one node sends to another. They name the ports between
  nodes, so SSH and the hosts' connections stay up, even between the same two servers."
  [services from to]
  (distinct
   (for [service services
         :let [^InetSocketAddress source (service from)
               ^InetSocketAddress target (service to)
               address (.getAddress target)]
         port [["dport" (.getPort target)] ["sport" (.getPort source)]]]
     [(if (instance? Inet6Address address) "-6" "-4") ["to" (.getHostAddress address) "ipproto" tcp port]])))

(defn- partition-scripts
  "The priority tells apart the rules of faults that share a cut."
  [addresses {:keys [id raft-only? data-only?]} node cuts]
  (let [services (cond raft-only? [:raft] data-only? [:data] :else [:data :liveness :raft :api])
        all (mapcat (fn [[_ to]] (rules services (addresses node) (addresses to))) (sort cuts))
        priority (inc (mod id 1000))
        commands (fn [verb] (for [[family selector] all]
                              (shell-command "ip" family "rule" verb "priority" priority selector "blackhole")))]
    [(str/join " && " (commands "add"))
     ;; Some of the rules may never have been added.
     (str/join "; " (conj (mapv #(str % " 2>/dev/null") (commands "del"))
                          (format "! { ip -4 rule; ip -6 rule; } 2>/dev/null | grep '^%d:.*ipproto.*blackhole'"
                                  priority)))]))

(defn- with-timer [unit [inject undo]]
  {:inject (str (shell-command "systemd-run" "--quiet" "--collect" (str "--unit=" unit)
                               (str "--on-active=" undo-seconds) "--timer-property=AccuracySec=1s"
                               "/bin/sh" "-c" undo)
                " && " inject)
   :undo (format "{ %s; } && { systemctl stop %s.timer 2>/dev/null; true; }" undo unit)})

(defn scripts
  "{node {:inject script :undo script}}. Injection first arms a timer that undoes the fault; a successful
  undo cancels it. `addresses` is {node {service InetSocketAddress}}."
  [run-id addresses {:keys [id kind nodes cuts] :as fault}]
  (update-vals (cond
                 (= :partition kind) (into {} (for [[node own] (group-by first cuts)]
                                                [node (partition-scripts addresses fault node own)]))
                 (service-scripts kind) (zipmap nodes (repeat (service-scripts kind)))
                 :else (throw (ex-info (str "not injected into a deployed cluster: " (name kind)) {})))
               (partial with-timer (format "ashlar-chaos-%s-%s" run-id id))))
