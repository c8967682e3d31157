package io.etcdaws.platform.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import com.google.gson.JsonObject;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Logs one JSON object per line: {@code time}, {@code level}, {@code logger}, {@code message}, and optionally {@code
 * fields} and {@code exception}.
 */
public final class JsonLayout extends LayoutBase<ILoggingEvent> {
    @Override
    public String doLayout(ILoggingEvent event) {
        JsonObject json = new JsonObject();
        json.addProperty("time", Instant.ofEpochMilli(event.getTimeStamp()).toString());
        json.addProperty("level", event.getLevel().toString());
        json.addProperty("logger", event.getLoggerName());
        json.addProperty("message", event.getFormattedMessage());
        JsonObject fields = new JsonObject();
        event.getMDCPropertyMap().forEach(fields::addProperty);
        if (fields.size() > 0) {
            json.add("fields", fields);
        }
        @Nullable IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null) {
            json.addProperty("exception", ThrowableProxyUtil.asString(thrown));
        }
        return json + "\n";
    }
}
