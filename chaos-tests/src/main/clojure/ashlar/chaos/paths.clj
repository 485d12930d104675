(ns ashlar.chaos.paths
  "The hosts' paths to the nodes. Each goes through a proxy that can hold its traffic back."
  (:require [ashlar.chaos.cluster :as cluster])
  (:import (io.ashlar.systemtests.multipath StallingLink)))

(defn open
  "A vector with {protocol StallingLink} for each node. A node's replacement takes its place."
  [cluster]
  (vec (for [node (cluster/nodes cluster)]
         (into {} (for [[protocol portal] (cluster/portals cluster node) :when portal]
                    [protocol (StallingLink. portal)])))))

(defn addresses
  "Where hosts connect, in the order of the nodes. Empty if no node serves the protocol."
  [paths protocol]
  (mapv StallingLink/.address (keep protocol paths)))

(defn links
  "The proxies in front of a node."
  [paths cluster node]
  (vals (get (zipmap (cluster/nodes cluster) paths) node)))

(defn follow-replacements! [paths cluster]
  (doseq [[node links] (map vector (cluster/nodes cluster) paths)
          [protocol link] links]
    (StallingLink/.redirect link (protocol (cluster/portals cluster node)))))

(defn close! [paths]
  (run! StallingLink/.close (mapcat vals paths)))
