package io.ashlar.replication.coding;

import io.ashlar.common.data.Payload;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Arithmetic in GF(2^8) with ISA-L's polynomial, x^8 + x^4 + x^3 + x^2 + 1. Addition is XOR. */
final class GaloisField {
    private static final int POLYNOMIAL = 0x11D;
    private static final int SIZE = 256;
    private static final byte[][] PRODUCTS = products();

    private GaloisField() {}

    private static byte[][] products() {
        byte[][] products = new byte[SIZE][SIZE];
        for (int a = 0; a < SIZE; a++) {
            for (int b = 1; b < SIZE; b++) {
                int doubled = (products[a][b >> 1] & 0xFF) << 1;
                products[a][b] =
                        (byte) ((doubled >= SIZE ? doubled ^ POLYNOMIAL : doubled) ^ (b & 1) * a);
            }
        }
        return products;
    }

    static int multiply(int a, int b) {
        return PRODUCTS[a][b] & 0xFF;
    }

    static int inverse(int a) {
        return IntStream.range(1, SIZE).filter(b -> multiply(a, b) == 1).findFirst().orElseThrow();
    }

    /** The Java implementation of {@link Multiplier}. */
    static void multiplyAdd(int factor, Payload source, byte[] sum) {
        byte[] row = PRODUCTS[factor];
        byte[] bytes = source.array();
        int offset = source.offset();
        for (int i = 0; i < sum.length; i++) {
            sum[i] ^= row[bytes[offset + i] & 0xFF];
        }
    }

    /** Inverts a regular matrix by Gauss-Jordan elimination. */
    static int[][] invert(int[][] matrix) {
        int size = matrix.length;
        int[][] rows = new int[size][];
        for (int i = 0; i < size; i++) {
            rows[i] = Arrays.copyOf(matrix[i], 2 * size);
            rows[i][size + i] = 1;
        }
        for (int column = 0; column < size; column++) {
            int pivot = column;
            while (rows[pivot][column] == 0) {
                pivot++;
            }
            int scale = inverse(rows[pivot][column]);
            int[] unit = Arrays.stream(rows[pivot]).map(value -> multiply(value, scale)).toArray();
            rows[pivot] = rows[column];
            for (int[] row : rows) {
                int factor = row[column];
                Arrays.setAll(row, i -> row[i] ^ multiply(factor, unit[i]));
            }
            rows[column] = unit;
        }
        return Arrays.stream(rows)
                .map(row -> Arrays.copyOfRange(row, size, 2 * size))
                .toArray(int[][]::new);
    }
}
