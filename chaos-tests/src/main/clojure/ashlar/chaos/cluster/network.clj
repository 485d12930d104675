(ns ashlar.chaos.cluster.network
  "A network namespace for each node, joined by a bridge. It needs root, and is meant for the
  private network and mount namespaces that bin/chaos makes, with which it disappears."
  (:require [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (io.ashlar.systemtests.cluster Program Program$Result)
           (java.time Duration)))

(def subnet "198.51.100.")
(def first-node 11)

(def ^:private sink
  "A gateway that does not exist. Packets routed to it vanish without an error for the sender."
  (str subnet 254))

(defn- address [node]
  (str subnet (+ first-node node -1)))

(defn- namespace-name [node]
  (str "chaos" node))

(defn- ip! [& words]
  (.orThrow (Program/run (Duration/ofMinutes 1) {} (str/split (str/join " " (cons "ip" words)) #" "))))

(defn create! []
  (ip! "link set lo up")
  ;; Without an address of its own, a bridge takes that of a port, and changes it with them.
  (ip! "link add name chaos address 02:00:00:00:00:01 type bridge")
  (ip! "addr add" (str subnet "1/24") "dev chaos")
  (ip! "link set dev chaos up"))

(def ^:private bridges {:east "chaos" :west "west" :witness "witness"})

(def ^:private one-way-millis {:west 1 :witness 25})

(def ^:private delay-lines
  "Their processes end with this one, when their standard input is closed."
  (atom []))

(defn add-sites!
  "Adds a bridge for the second site and one for the witness, each behind a delay. Hosts are in the first site."
  [home]
  (doseq [[site millis] one-way-millis
          :let [bridge (bridges site)
                [near far] [(str "to-" bridge) (str "from-" bridge)]
                script (str (io/file home "chaos-tests" "delay_line.py"))
                process (.start (doto (ProcessBuilder. ^java.util.List (vector "python3" script near far (str millis)))
                                  (.redirectErrorStream true)))
                line (.readLine (.inputReader process))]]
    (swap! delay-lines conj process)
    (when (not= "ready" line)
      (throw (ex-info (str script " has failed, and needs /dev/net/tun: " line) {})))
    (ip! "link add name" bridge "type bridge")
    (ip! "link set dev" bridge "up")
    (ip! "link set dev" near "master chaos up")
    (ip! "link set dev" far "master" bridge "up")))

(defn add-node! [node site]
  (let [netns (namespace-name node)
        inside! (partial ip! "-n" netns)]
    (ip! "netns add" netns)
    (ip! "link add name" netns "type veth peer name eth0 netns" netns)
    (ip! "link set dev" netns "master" (bridges site) "up")
    (inside! "addr add" (str (address node) "/24") "dev eth0")
    (inside! "link set lo up")
    (inside! "link set eth0 up")
    (inside! "neigh add" sink "lladdr 02:00:00:00:00:fe dev eth0 nud permanent")
    (inside! "route add default via" sink "table 100")))

(defn prefix
  "Words before a command that is to run in a node's namespace."
  [node]
  ["nsenter" (str "--net=/run/netns/" (namespace-name node))])

(defn- rule! [verb id [from to ports]]
  ;; The priority keeps faults' rules apart.
  (ip! "-n" (namespace-name from) "rule" verb "priority" (inc (mod id 30000))
       "to" (address to) "ipproto tcp dport" ports "table 100"))

(def listening-ports
  "All below the ephemeral range."
  "1-32767")

(defn cut!
  "`cut` is [from to ports]."
  [id cut]
  (rule! "add" id cut))

(defn heal! [id cut]
  (rule! "del" id cut))

(defn- detour-name [id [from to]]
  (str "m" id "-" from "-" to))

(defn lower-mtu!
  "Routes what one node sends to another over a link whose far end has a smaller MTU, and so drops
  full-size frames without an error. `link` is [from to]."
  [id [from to :as link]]
  (let [device (detour-name id link)
        near! (partial ip! "-n" (namespace-name from))
        ;; Without ARP, frames go to the sender's own address. Offloaded segments would pass any MTU.
        settings "address 02:00:00:00:00:fd gso_max_segs 1"]
    (near! "link add name" device settings "type veth peer name" device settings
           "mtu 1000 netns" (namespace-name to))
    (ip! "-n" (namespace-name to) "link set dev" device "arp off up")
    (near! "link set dev" device "arp off up")
    (near! "route add" (address to) "dev" device "src" (address from) "metric" id)))

(defn restore-mtu!
  "Does nothing if the link's MTU is not lowered."
  [id [from :as link]]
  (let [device (detour-name id link)
        near! (partial ip! "-n" (namespace-name from))]
    (when (str/includes? (.output ^Program$Result (near! "-brief link show")) (str device "@"))
      (near! "link del" device))))
