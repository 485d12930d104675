package io.ashlar.csi.model;

import io.ashlar.csi.rpc.CsiException;
import java.util.Arrays;
import java.util.Map;

/** How a node reaches a volume. */
public enum Protocol {
    NVME_TCP("nvme-tcp"),
    ISCSI("iscsi");

    /** The key in a storage class, a volume context and a publish context. */
    public static final String KEY = "protocol";

    private final String text;

    Protocol(String text) {
        this.text = text;
    }

    public static Protocol in(Map<String, String> values) {
        String text = values.getOrDefault(KEY, NVME_TCP.text);
        return Arrays.stream(values())
                .filter(each -> each.text.equals(text))
                .findFirst()
                .orElseThrow(() ->
                        CsiException.invalid("protocol is '%s'; use nvme-tcp or iscsi", text));
    }

    @Override
    public String toString() {
        return text;
    }
}
