package io.etcdaws.sandbox.aws;

import java.util.List;
import java.util.function.Function;

/** Writes XML. */
final class XmlWriter {
    private XmlWriter() {}

    static String text(String name, Object value) {
        return element(name, escaped(value.toString()));
    }

    static String element(String name, String... content) {
        return "<" + name + ">" + String.join("", content) + "</" + name + ">";
    }

    static <T> String list(String name, String item, List<T> of, Function<T, String> content) {
        return element(
                name, of.stream().map(one -> element(item, content.apply(one))).toArray(String[]::new));
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
