package io.etcdaws.proxy.rules;

import io.etcdaws.model.etcd.Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A place for one member in a running HAProxy.
 *
 * @param address empty if the slot is free
 * @param closed whether HAProxy has closed the connections to the member, and makes no new ones
 * @param failure why the member has failed its last check
 */
public record Slot(
        String name, Optional<Address> address, int weight, boolean closed, Optional<String> failure, int connections) {

    private static final Pattern COMMA_OUTSIDE_QUOTES = Pattern.compile(",(?=[^\"]*+(?:\"[^\"]*+\"[^\"]*+)*+$)");

    private record Row(List<String> columns, List<String> cells) {
        String get(String column) {
            int index = columns.indexOf(column);
            if (index < 0 || cells.size() < columns.size()) {
                throw new IllegalArgumentException("a row lacks the column " + column);
            }
            return cells.get(index);
        }
    }

    /** Reads the servers that {@code show stat} prints. Other text causes an {@link IllegalArgumentException}. */
    public static List<Slot> parse(String table) {
        List<List<String>> lines = table.strip()
                .lines()
                .map(line -> List.of(COMMA_OUTSIDE_QUOTES.split(line, -1)))
                .toList();
        Map<String, Row> checks = new HashMap<>();
        List<Slot> slots = new ArrayList<>();
        for (List<String> line : lines) {
            Row row = new Row(lines.get(0), line);
            Row check = checks.putIfAbsent(row.get("svname"), row);
            if (check != null) {
                slots.add(of(row, check));
            }
        }
        if (slots.isEmpty()) {
            throw new IllegalArgumentException("it lists no servers");
        }
        return List.copyOf(slots);
    }

    private static Slot of(Row clients, Row check) {
        boolean free = clients.get("status").startsWith("MAINT");
        return new Slot(
                clients.get("svname"),
                free
                        ? Optional.empty()
                        : Optional.of(Address.parse(clients.get("addr").replaceFirst(":\\d+$", ""))),
                Integer.parseInt(clients.get("weight")),
                clients.get("status").startsWith("DOWN"),
                check.get("status").startsWith("DOWN") ? Optional.of(whyFailed(check)) : Optional.empty(),
                Integer.parseInt(clients.get("scur")));
    }

    /** An asterisk means that the next check is under way. */
    private static String whyFailed(Row check) {
        return switch (check.get("check_status").replace("* ", "")) {
            case "L4CON" -> "the connection is refused or has no route";
            case "L4TOUT" -> "it cannot be reached";
            case "L6RSP" -> "the TLS handshake fails";
            case "L6TOUT", "L7TOUT" -> "it does not answer in time";
            default -> check.get("last_chk");
        };
    }
}
