package io.etcdaws.platform.datadir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** Writes a tree of bbolt from entries in the order of their keys. It holds only one page of each level in memory. */
final class BboltTreeWriter {
    /** bbolt crashes on a branch with fewer children. */
    private static final int FEWEST_ELEMENTS = 2;

    /** Takes the pages of the tree. */
    interface Pages {
        int pageBytes();

        /** Returns the id that the next page gets. */
        long nextId();

        /** Appends one page, with those that it overflows into. */
        void append(List<ByteBuffer> parts) throws IOException;
    }

    /** An element of a leaf has a value, and one of a branch has a child. */
    private record Element(ByteBuffer key, ByteBuffer value, long child) {
        static Element ofChild(ByteBuffer firstKey, long page) {
            return new Element(copyOf(firstKey), ByteBuffer.allocate(0), page);
        }

        long bytes() {
            return (long) DatabaseFile.ELEMENT_BYTES + key.remaining() + value.remaining();
        }
    }

    private final Pages pages;
    private final boolean hasBuckets;

    /** The elements that are not written yet. Those of the leaves come first. */
    private final List<List<Element>> levels = new ArrayList<>(List.of(new ArrayList<>()));

    /** {@code hasBuckets} is true for the tree whose values are buckets. */
    BboltTreeWriter(Pages pages, boolean hasBuckets) {
        this.pages = pages;
        this.hasBuckets = hasBuckets;
    }

    void add(ByteBuffer key, ByteBuffer value) throws IOException {
        add(0, new Element(copyOf(key), value.remaining() < pages.pageBytes() ? copyOf(value) : value, 0));
    }

    /** Many small parts wait for their page. Each of them could otherwise keep a large page of the old tree in memory. */
    private static ByteBuffer copyOf(ByteBuffer part) {
        return ByteBuffer.allocate(part.remaining()).put(part.duplicate()).flip();
    }

    /** Adds all entries of a leaf that the file has already. */
    void addLeaf(ByteBuffer firstKey, long page) throws IOException {
        pass(0, levels.getFirst());
        add(1, Element.ofChild(firstKey, page));
    }

    private void add(int level, Element element) throws IOException {
        if (level == levels.size()) {
            levels.add(new ArrayList<>());
        }
        List<Element> waiting = levels.get(level);
        waiting.add(element);
        if (waiting.size() >= 2 * FEWEST_ELEMENTS && bytesOf(waiting) > pages.pageBytes()) {
            pass(level, waiting.subList(0, waiting.size() - FEWEST_ELEMENTS));
        }
    }

    /** Writes the rest, and returns the root page. */
    long finish() throws IOException {
        int level = 0;
        for (; level < levels.size() - 1; level++) {
            pass(level, levels.get(level));
        }
        List<Element> top = levels.get(level);
        return level > 0 && top.size() == 1 ? top.getFirst().child() : write(level, top);
    }

    /** Moves the elements into a page, and passes that page to the level above. */
    private void pass(int level, List<Element> elements) throws IOException {
        if (!elements.isEmpty()) {
            Element page = Element.ofChild(elements.getFirst().key(), write(level, elements));
            elements.clear();
            add(level + 1, page);
        }
    }

    private long write(int level, List<Element> elements) throws IOException {
        long id = pages.nextId();
        ByteBuffer head = ByteBuffer.allocate(
                        DatabaseFile.PAGE_HEADER_BYTES + DatabaseFile.ELEMENT_BYTES * elements.size())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(id)
                .putShort((short) (level == 0 ? DatabaseFile.LEAF : DatabaseFile.BRANCH))
                .putShort((short) elements.size())
                .putInt(Math.toIntExact((bytesOf(elements) - 1) / pages.pageBytes()));
        List<ByteBuffer> parts = new ArrayList<>(List.of(head));
        int end = head.capacity();
        for (Element element : elements) {
            int toKey = end - head.position();
            if (level == 0) {
                head.putInt(hasBuckets ? 1 : 0)
                        .putInt(toKey)
                        .putInt(element.key().remaining())
                        .putInt(element.value().remaining());
            } else {
                head.putInt(toKey).putInt(element.key().remaining()).putLong(element.child());
            }
            parts.add(element.key().duplicate());
            parts.add(element.value().duplicate());
            end += element.key().remaining() + element.value().remaining();
        }
        head.flip();
        pages.append(parts);
        return id;
    }

    private static long bytesOf(List<Element> elements) {
        long bytes = DatabaseFile.PAGE_HEADER_BYTES;
        for (Element element : elements) {
            bytes += element.bytes();
        }
        return bytes;
    }
}
