/** The CSI driver's services against real clusters, without Kubernetes. */
package io.ashlar.systemtests.csi;
