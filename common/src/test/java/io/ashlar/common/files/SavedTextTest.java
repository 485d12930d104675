package io.ashlar.common.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SavedTextTest {
    /** Protects who writes files with an editor of another system. */
    @ParameterizedTest
    @CsvSource({
        "UTF-8, ''",
        "UTF-8, \uFEFF",
        "UTF-16LE, \uFEFF",
        "UTF-16BE, \uFEFF",
        "UTF-16LE, ''",
        "UTF-16BE, ''",
        "windows-1252, ''"
    })
    void theTextIsTheSameHoweverItWasSaved(String charset, String mark) {
        for (String end : new String[] {"\n", "\r\n", "\r"}) {
            String saved = mark + "node: 1" + end + "# f\u00FCr" + end;
            assertThat(SavedText.decode(saved.getBytes(Charset.forName(charset))))
                    .isEqualTo("node: 1\n# f\u00FCr\n");
        }
        assertThat(SavedText.decode("1".getBytes(StandardCharsets.US_ASCII))).isEqualTo("1");
        assertThat(SavedText.decode(new byte[0])).isEmpty();
    }
}
