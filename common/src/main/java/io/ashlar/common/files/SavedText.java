package io.ashlar.common.files;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Decodes a text file however the user's editor saved it: with a byte order mark, as UTF-16 or
 * Windows-1252, with any line ending.
 */
public final class SavedText {
    /** Windows-1252, a superset of the printable characters of ISO 8859-1. */
    private static final Charset OLD_WINDOWS = Charset.forName("windows-1252");

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private SavedText() {}

    /** The text without a byte order mark, with {@code \n} at the end of lines. */
    public static String decode(byte[] bytes) {
        String text;
        if (startsWith(bytes, 0xFF, 0xFE) || hasZeros(bytes, 1)) {
            text = new String(bytes, StandardCharsets.UTF_16LE);
        } else if (startsWith(bytes, 0xFE, 0xFF) || hasZeros(bytes, 0)) {
            text = new String(bytes, StandardCharsets.UTF_16BE);
        } else {
            try {
                text =
                        StandardCharsets.UTF_8
                                .newDecoder()
                                .decode(ByteBuffer.wrap(bytes))
                                .toString();
            } catch (CharacterCodingException e) {
                text = new String(bytes, OLD_WINDOWS);
            }
        }
        if (text.startsWith(BYTE_ORDER_MARK)) {
            text = text.substring(1);
        }
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    private static boolean startsWith(byte[] bytes, int first, int second) {
        return bytes.length >= 2 && (bytes[0] & 0xFF) == first && (bytes[1] & 0xFF) == second;
    }

    /**
     * Detects UTF-16 without a byte order mark: in a Latin character, this byte is 0 and the other
     * is not.
     */
    private static boolean hasZeros(byte[] bytes, int which) {
        return bytes.length >= 4
                && bytes[which] == 0
                && bytes[which + 2] == 0
                && bytes[1 - which] != 0
                && bytes[3 - which] != 0;
    }
}
