package io.etcdaws.proxy.rules;

import io.etcdaws.model.etcd.HostAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A place for one member in a running HAProxy.
 *
 * @param address empty if the slot is free
 * @param shunned whether the checks keep new clients away from the member
 * @param failure why the member cannot serve clients
 * @param doubt why the member does not count as prompt
 */
public record HaproxyServerSlot(
        String name,
        Optional<HostAddress> address,
        int weight,
        boolean shunned,
        Optional<String> failure,
        Optional<String> doubt,
        int connections) {

    private static final Pattern COMMA_OUTSIDE_QUOTES = Pattern.compile(",(?=[^\"]*+(?:\"[^\"]*+\"[^\"]*+)*+$)");

    private record Row(List<String> columns, List<String> cells) {
        String get(String column) {
            int index = columns.indexOf(column);
            if (index < 0 || cells.size() < columns.size()) {
                throw new IllegalArgumentException("a row lacks the column " + column);
            }
            return cells.get(index);
        }

        /** An asterisk means that the next check is under way. */
        String checkStatus() {
            return get("check_status").replace("* ", "");
        }

        boolean isUnanswered() {
            return switch (checkStatus()) {
                case "L6TOUT", "L7TOUT" -> true;
                case "L4CON", "L4TOUT", "L6RSP", "L7OK" -> false;
                default -> get("last_chk").startsWith(HaproxyHealthCheck.NO_ANSWER);
            };
        }

        boolean isDown() {
            return get("status").startsWith("DOWN");
        }
    }

    /** Reads the servers that {@code show stat} prints. Other text causes an {@link IllegalArgumentException}. */
    public static List<HaproxyServerSlot> parse(String table) {
        List<List<String>> lines = table.strip()
                .lines()
                .map(line -> List.of(COMMA_OUTSIDE_QUOTES.split(line, -1)))
                .toList();
        Map<String, Map<String, Row>> bySlot = new LinkedHashMap<>();
        for (List<String> line : lines) {
            Row row = new Row(lines.getFirst(), line);
            bySlot.computeIfAbsent(row.get("svname"), _ -> new HashMap<>()).put(row.get("# pxname"), row);
        }
        List<HaproxyServerSlot> slots = new ArrayList<>();
        for (Map<String, Row> byBackend : bySlot.values()) {
            Row clients = byBackend.get("clients");
            Row prompt = byBackend.get(HaproxyHealthCheck.PROMPT.backend());
            if (clients != null && prompt != null) {
                slots.add(of(
                        clients,
                        prompt,
                        HaproxyHealthCheck.VITAL.stream()
                                .map(it -> rowOf(it, byBackend))
                                .toList()));
            }
        }
        if (slots.isEmpty()) {
            throw new IllegalArgumentException("it lists no servers");
        }
        return List.copyOf(slots);
    }

    private static Row rowOf(HaproxyHealthCheck check, Map<String, Row> byBackend) {
        return Optional.ofNullable(byBackend.get(check.backend()))
                .orElseThrow(() -> new IllegalArgumentException("it lacks the backend " + check.backend()));
    }

    private static HaproxyServerSlot of(Row clients, Row prompt, List<Row> vital) {
        boolean free = clients.get("status").startsWith("MAINT");
        return new HaproxyServerSlot(
                clients.get("svname"),
                free
                        ? Optional.empty()
                        : Optional.of(HostAddress.parse(clients.get("addr").replaceFirst(":\\d+$", ""))),
                Integer.parseInt(clients.get("weight")),
                clients.isDown() || clients.get("status").startsWith("NOLB"),
                vital.stream().filter(Row::isDown).findFirst().map(check -> whyFailed(check, prompt)),
                Optional.of(prompt).filter(Row::isDown).map(HaproxyServerSlot::whyFailed),
                Integer.parseInt(clients.get("scur")));
    }

    /** Only the prompt check connects by itself, so it knows better why a member does not answer. */
    private static String whyFailed(Row vital, Row prompt) {
        return whyFailed(vital.isUnanswered() && prompt.get("status").equals("DOWN") ? prompt : vital);
    }

    private static String whyFailed(Row check) {
        return switch (check.checkStatus()) {
            case "L4CON" -> "the connection is refused or has no route";
            case "L4TOUT" -> "it cannot be reached";
            case "L6RSP" -> "the TLS handshake fails";
            case "L6TOUT", "L7TOUT" -> "it does not answer in time";
            case "L7OK" -> "it has only just recovered";
            default -> check.get("last_chk");
        };
    }
}
