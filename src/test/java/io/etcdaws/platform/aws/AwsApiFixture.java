package io.etcdaws.platform.aws;

import static io.etcdaws.ScriptedServer.xml;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer.Answer;
import io.etcdaws.ScriptedServer.Request;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.Query;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Points the AWS SDK at canned answers, and checks the signature of every request. */
abstract class AwsApiFixture extends HttpFixture {
    private static final String SECRET = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";

    /** The action and outcome of each call, as the listener heard them. */
    final List<String> outcomes = new CopyOnWriteArrayList<>();

    private final Map<String, Function<Query, Answer>> answers = new ConcurrentHashMap<>();

    @BeforeEach
    void serve() {
        setProperty("aws.accessKeyId", "AKIDEXAMPLE");
        setProperty("aws.secretAccessKey", SECRET);
        setProperty("aws.endpointUrl", server.url());
        server.on("POST /", request -> {
            Query query = Query.create(request.body());
            return Objects.requireNonNull(answers.get(query.getOrElse("Action", "")))
                    .apply(query);
        });
    }

    @AfterEach
    void checkSignatures() throws GeneralSecurityException {
        for (Request request : server.requests()) {
            assertTrue(SignatureV4.holds(request, SECRET), request::toString);
        }
    }

    AwsGroupSource source() {
        return AwsGroupSource.create(KIT.system(), settings.build(), (action, it) -> outcomes.add(action + " " + it));
    }

    /** Sets the answers to an action. The token of a page is its index. */
    void answer(String action, Answer... byPage) {
        answer(action, query -> byPage[Integer.parseInt(query.getOrElse("NextToken", "0"))]);
    }

    void answer(String action, Function<Query, Answer> answer) {
        answers.put(action, answer);
    }

    /** The parameters of each request for an action. */
    List<Map<String, String>> calls(String action) {
        return server.requests().stream()
                .map(request -> Query.create(request.body()).toMap())
                .filter(parameters -> action.equals(parameters.get("Action")))
                .toList();
    }

    static AwsCallException assertFails(CompletionStage<?> call, Kind kind, String... words) {
        AwsCallException failure = assertFails(call, AwsCallException.class, words);
        assertEquals(kind, failure.kind());
        return failure;
    }

    static Answer autoScalingResult(String action, String content) {
        String result = element(action + "Result", content) + element("ResponseMetadata/RequestId", "r-1");
        return xml(200, element(action + "Response", result));
    }

    static Answer autoScalingError(int status, String code, String message) {
        return xml(status, element("ErrorResponse/Error", element("Code", code), element("Message", message)));
    }

    /** Wraps the content in XML elements, such as {@code outer/inner}. */
    static String element(String path, String... content) {
        String[] names = path.split("/", 2);
        String inner = names.length == 2 ? element(names[1], content) : String.join("", content);
        return "<" + names[0] + ">" + inner + "</" + names[0] + ">";
    }
}
