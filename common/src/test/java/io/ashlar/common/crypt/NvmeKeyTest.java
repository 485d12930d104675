package io.ashlar.common.crypt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.crypt.NvmeKey.Kind;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Protects keys on their way from nvme-cli: a damaged one is refused, and never printed. */
class NvmeKeyTest {
    private static final String BASE64 = "VRLbtnN9AQb2WXW3c9+wEf/DRLz0QuLdbYvEhwtdWwNf9LrZ";

    @Test
    void aKeyIsReadAndWrittenAsByNvmeCli() {
        String text = "NVMeTLSkey-1:01:" + BASE64 + ":";
        NvmeKey key = NvmeKey.parse(Kind.TLS, text + "\r\n");
        assertThat(HexFormat.of().formatHex(key.bytes().reveal()))
                .startsWith("5512dbb6")
                .hasSize(64);
        assertThat(key.hash()).isEqualTo(1);
        assertThat(key.reveal()).isEqualTo(text);
        assertThat(key.toString()).doesNotContain("VRLb");
        NvmeKey longest = new NvmeKey(Kind.DHCHAP, 3, Secret.of(Nonces.system().next(64)));
        assertThat(NvmeKey.parse(Kind.DHCHAP, longest.reveal())).isEqualTo(longest);
    }

    @ParameterizedTest
    @CsvSource({
        "DHCHAP, NVMeTLSkey-1:01:%s:, form DHHC-1",
        "DHCHAP, DHHC-1:01:%s, form DHHC-1",
        "DHCHAP, DHHC-1:04:%s:, not defined",
        "DHCHAP, DHHC-1:00:%sAAAA:, not defined",
        "DHCHAP, DHHC-1:00:%sA:, Base64",
        "DHCHAP, DHHC-1:00:VRLbtnN9AQb2WXW3c9+wEf/DRLz0QuLdbYvEhwtdWwNf9LrA:, CRC",
        "TLS, NVMeTLSkey-1:02:%s:, not defined"
    })
    void aDamagedKeyIsRefused(Kind kind, String pattern, String problem) {
        assertThatThrownBy(() -> NvmeKey.parse(kind, pattern.replace("%s", BASE64)))
                .hasMessageContaining(problem)
                .hasMessageNotContaining("VRLb");
    }
}
