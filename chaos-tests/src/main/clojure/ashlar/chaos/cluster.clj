(ns ashlar.chaos.cluster
  "The cluster under test, as the runner sees it: on this machine, or deployed.

  A node is its id in the API, an integer. A fault is a map with a unique :id, a :kind and the
  :nodes that it affects. These are the kinds that a cluster may support:

    kind          more keys   inject!                                     undo!
    :kill                     SIGKILL                                     start
    :pause                    SIGSTOP                                     SIGCONT
    :slow-node                SIGSTOP for 0.7 s of every second           stop doing that
    :restart                  graceful shutdown; returns after the exit   start
    :partition    :cuts       for each [from to], drop what one node      let it pass
                  :raft-only? sends to the other's listening ports, or
                  :data-only? only to its Raft port or its data port;
                              hosts reach all nodes
    :small-mtu    :cuts       for each [from to], drop large frames       let them pass
    :clock-jump   :seconds    step the wall clock, also backwards         step it back
    :power-loss   :seed       lose what the disks have not flushed        boot
    :full-disk                fill the data file system                   free the space
    :hung-disk                the node's disk answers no request          it answers them
    :bit-flip     :seed       damage stored blocks                        nothing
    :lose-disks   :seed       kill, and destroy one disk of each node     start, and replace the disks
    :replace-node             destroy the node and its disks              add a new node in its place

  Faults overlap, and are injected and undone from several threads. Partitions may share cuts; a
  cut lasts until the last of them is undone. Apart from partitions, a node has one fault at a time.

  Faults that need only the API or the hosts' own paths are in `ashlar.chaos.nemesis`. A cluster
  can refuse one of them, :split, as unsupported."
  (:require [clojure.string :as str])
  (:import (java.io IOException)))

(defprotocol Cluster
  (nodes [cluster]
    "The ids of the nodes, in order, whether or not they run.")
  (portals [cluster node]
    "Where hosts reach a node: {:iscsi InetSocketAddress, :nvme InetSocketAddress or nil}.")
  (request [cluster node method path body]
    "The only access to the API. `method` is :get, :post, :put, :patch or :delete, `path` begins
    with /v1/, and `body` is nil or data to send as JSON. Returns {:status :body}; the body
    is parsed JSON with keywords as keys, a byte array if it is not JSON, or nil. Throws
    java.net.ConnectException if the request was certainly not sent, and another IOException if
    there is no answer within 30 seconds.")
  (logs [cluster]
    "What the nodes have logged since the cluster was opened: {node text-or-file}.")
  (unsupported [cluster]
    "The kinds of fault that this cluster cannot inject: {kind reason}.")
  (inject! [cluster fault]
    "Returns when the fault is in effect. If it throws, `undo!` is still called.")
  (undo! [cluster fault]
    "Ends a fault, also one that was injected in part or is undone already. Does not wait for the
    cluster to heal.")
  (close! [cluster]
    "Releases what opening it has set up. May be called twice, and from a shutdown hook."))

(defn success? [response]
  (<= 200 (:status response) 299))

(defn call
  "The body of a node's answer. Throws an IOException unless it is a success."
  ([cluster node method path] (call cluster node method path nil))
  ([cluster node method path body]
   (let [response (request cluster node method path body)]
     (if (success? response)
       (:body response)
       (throw (IOException. (format "node %s answered %s %s with %d: %s"
                                    node (str/upper-case (name method)) path
                                    (:status response) (pr-str (:body response)))))))))

(defn try-call
  "Like `call`, but nil instead of an IOException. An answer without a body is true."
  [& arguments]
  (try
    (or (apply call arguments) true)
    (catch IOException _ nil)))

(defn ask
  "The answer to a GET from the first node that gives one, or nil."
  [cluster path]
  (some #(try-call cluster % :get path) (nodes cluster)))

(defn names-slow-component?
  "Whether health names a slow node, link or device."
  [cluster]
  (some #(str/ends-with? (:code %) "_SLOW") (:conditions (ask cluster "/v1/health"))))

(defn healthy?
  "Whether every node sees all nodes up, every placement group with all its replicas, and every
  stripe with all its fragments."
  [cluster]
  (every? (fn [node]
            (let [status (try-call cluster node :get "/v1/status")]
              (and (= "HEALTHY" (:health status))
                   (every? #(and (:up %) (:inTouch %) (= (:replicas %) (:planned %)))
                           (:nodes status))
                   (some->> (try-call cluster node :get "/v1/pools")
                            (every? #(zero? (get-in % [:coding :groupsLeft] 0)))))))
          (nodes cluster)))
