package io.etcdaws.backup.snapshot;

import io.etcdaws.platform.files.BulkInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.ZipException;

/** Unpacks what Go's package compress/lzw writes for Gardener: codes of 9 to 12 bits, the lowest bit first, without a header. */
final class LzwDecompressor extends BulkInputStream {
    private static final int CLEAR = 256;
    private static final int END = 257;
    private static final int NARROWEST = 9;
    private static final int CODES = 1 << 12;
    private static final int NONE = -1;

    private final InputStream packed;
    private final byte[] input = new byte[8192];
    private int inputAt;
    private int inputEnd;
    private int bits;
    private int bitCount;

    /** A code stands for the text of an earlier code, followed by one byte. */
    private final int[] earlier = new int[CODES];

    private final byte[] lastByte = new byte[CODES];
    private int nextCode = END + 1;
    private int previous = NONE;
    private byte previousBegin;

    /** The text of the current code is built backwards, from the end of this array. */
    private final byte[] text = new byte[CODES];

    private int textAt = CODES;
    private boolean ended;

    LzwDecompressor(InputStream packed) {
        this.packed = packed;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        int done = 0;
        while (done < length && !ended) {
            if (textAt == CODES) {
                unpack(readCode());
            }
            int count = Math.min(length - done, CODES - textAt);
            System.arraycopy(text, textAt, into, from + done, count);
            textAt += count;
            done += count;
        }
        return ended && done == 0 && length > 0 ? -1 : done;
    }

    private void unpack(int code) throws ZipException {
        if (code == CLEAR) {
            nextCode = END + 1;
            previous = NONE;
            return;
        }
        if (code == END) {
            ended = true;
            return;
        }
        if (code > nextCode || (code == nextCode && previous == NONE)) {
            throw new ZipException("unknown code");
        }
        int rest = code;
        if (code == nextCode) {
            // The writer has used the code that this step defines.
            text[--textAt] = previousBegin;
            rest = previous;
        }
        for (; rest > END; rest = earlier[rest]) {
            text[--textAt] = lastByte[rest];
        }
        text[--textAt] = (byte) rest;
        if (previous != NONE && nextCode < CODES) {
            earlier[nextCode] = previous;
            lastByte[nextCode++] = (byte) rest;
        }
        previous = code;
        previousBegin = (byte) rest;
    }

    private int readCode() throws IOException {
        int highest = Math.min(nextCode, CODES - 1);
        int width = Math.max(NARROWEST, Integer.SIZE - Integer.numberOfLeadingZeros(highest));
        for (; bitCount < width; bitCount += Byte.SIZE) {
            bits |= readByte() << bitCount;
        }
        int code = bits & ((1 << width) - 1);
        bits >>>= width;
        bitCount -= width;
        return code;
    }

    private int readByte() throws IOException {
        if (inputAt == inputEnd) {
            inputAt = 0;
            inputEnd = packed.readNBytes(input, 0, input.length);
            if (inputEnd == 0) {
                throw new EOFException();
            }
        }
        return input[inputAt++] & 0xff;
    }
}
