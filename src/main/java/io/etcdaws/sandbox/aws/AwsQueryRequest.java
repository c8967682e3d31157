package io.etcdaws.sandbox.aws;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A call in the query protocol of AWS. */
record AwsQueryRequest(Map<String, String> parameters) {
    static AwsQueryRequest parse(String form) {
        return new AwsQueryRequest(
                org.apache.pekko.http.javadsl.model.Query.create(form).toMap());
    }

    String action() {
        return find("Action").orElse("");
    }

    Optional<String> find(String name) {
        return Optional.ofNullable(parameters.get(name));
    }

    String required(String name) {
        return find(name)
                .orElseThrow(
                        () -> AwsErrorException.validation("The request must contain the parameter " + name + "."));
    }

    /** Reads {@code prefix.1}, {@code prefix.2} and so on. */
    List<String> texts(String prefix) {
        return numbered(prefix)
                .takeWhile(parameters::containsKey)
                .map(this::required)
                .toList();
    }

    /** Reads {@code prefix.1.…}, {@code prefix.2.…} and so on. */
    List<AwsQueryRequest> structures(String prefix) {
        return numbered(prefix)
                .map(name -> fields(name + "."))
                .takeWhile(fields -> !fields.isEmpty())
                .map(AwsQueryRequest::new)
                .toList();
    }

    private static Stream<String> numbered(String prefix) {
        return Stream.iterate(1, number -> number + 1).map(number -> prefix + "." + number);
    }

    private Map<String, String> fields(String prefix) {
        return parameters.keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .collect(Collectors.toMap(name -> name.substring(prefix.length()), this::required));
    }
}
