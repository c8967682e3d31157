package io.etcdaws.platform.os;

import java.util.HashMap;
import java.util.Map;

/** The variables of this process: its environment, and those of the settings file. Java cannot add the latter to its environment. */
public final class ProcessVariables {
    private static volatile Map<String, String> ofSettings = Map.of();

    private ProcessVariables() {}

    public static void takeFromSettings(Map<String, String> variables) {
        ofSettings = Map.copyOf(variables);
    }

    public static Map<String, String> all() {
        Map<String, String> all = new HashMap<>(System.getenv());
        all.putAll(ofSettings);
        return all;
    }

    /** Returns what a program gets that is started beside this one, such as etcd. */
    public static Map<String, String> withoutSettings() {
        Map<String, String> own = new HashMap<>(System.getenv());
        own.keySet().removeAll(ofSettings.keySet());
        return own;
    }
}
