package io.etcdaws.management;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A strict parser for Prometheus's text format (0.0.4). Each metric must have its help and type before its samples,
 * which must be adjacent and unique. Counters must end in {@code _total}. Buckets must be cumulative and end with
 * {@code +Inf}. The text must end with a newline.
 */
final class PrometheusText {
    private static final Pattern METRIC = Pattern.compile(
            "\\G# HELP (etcd_aws_[a-z0-9_]+) \\S.*\n# TYPE \\1 (counter|gauge|histogram)\n((?:[^#].*\n)*)");
    private static final Pattern LABEL = Pattern.compile("[a-zA-Z_][a-zA-Z0-9_]*=\"(?:[^\"\\\\\n]|\\\\[\\\\\"n])*\"");
    private static final Pattern SAMPLE = Pattern.compile(
            "\\G([a-z0-9_]+)((?:\\{" + LABEL + "(?:," + LABEL + ")*})?) (-?[0-9.]+(?:E-?[0-9]+)?|[-+]Inf|NaN)\n");

    private PrometheusText() {}

    /**
     * Every sample by its name and sorted labels, such as {@code etcd_aws_peers{seen="silent"}}.
     *
     * @throws AssertionError naming what is wrong
     */
    static Map<String, Double> parse(String text) {
        Map<String, Double> all = new LinkedHashMap<>();
        Set<String> names = new HashSet<>();
        Matcher metric = METRIC.matcher(text);
        int end = 0;
        while (metric.find()) {
            String name = metric.group(1);
            String type = metric.group(2);
            assertTrue(names.add(name), name + " stands in two places");
            assertEquals(type.equals("counter"), name.endsWith("_total"), name + ": _total is for counters");
            Map<String, Double> samples =
                    samples(type.equals("histogram") ? name + "_(bucket|sum|count)" : name, metric.group(3));
            assertTrue(!type.equals("counter") || samples.values().stream().allMatch(it -> it >= 0), name);
            if (type.equals("histogram")) {
                checkHistogram(name, samples);
            }
            all.putAll(samples);
            end = metric.end();
        }
        assertEquals("", text.substring(end), "neither help, nor type, nor sample");
        return all;
    }

    private static Map<String, Double> samples(String name, String lines) {
        Map<String, Double> samples = new LinkedHashMap<>();
        Matcher sample = SAMPLE.matcher(lines);
        int end = 0;
        while (sample.find()) {
            assertTrue(sample.group(1).matches(name), sample.group(1) + " stands outside of its metric");
            List<String> labels = LABEL.matcher(sample.group(2))
                    .results()
                    .map(MatchResult::group)
                    .sorted()
                    .toList();
            String key = sample.group(1) + (labels.isEmpty() ? "" : "{" + String.join(",", labels) + "}");
            double value = Double.parseDouble(sample.group(3).replace("Inf", "Infinity"));
            assertNull(samples.put(key, value), key + " comes twice");
            end = sample.end();
        }
        assertEquals("", lines.substring(end), "no sample");
        return samples;
    }

    private static void checkHistogram(String name, Map<String, Double> samples) {
        List<Double> buckets = samples.entrySet().stream()
                .filter(sample -> sample.getKey().startsWith(name + "_bucket"))
                .map(Map.Entry::getValue)
                .toList();
        assertEquals(buckets.stream().sorted().toList(), buckets, "buckets are cumulative");
        assertTrue(samples.keySet().containsAll(Set.of(name + "_sum", name + "_count")), name);
        assertEquals(samples.get(name + "_count"), samples.get(name + "_bucket{le=\"+Inf\"}"), name);
    }
}
