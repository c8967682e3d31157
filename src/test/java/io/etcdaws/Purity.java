package io.etcdaws;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Allows a class to use only its own package and the listed parts of the JDK. They have no clock, randomness, input, output,
 * environment or threads. Before you list another class, read all its methods.
 */
final class Purity extends ArchCondition<JavaClass> {
    /** Matches members such as {@code java.util.List.get(int)} and {@code java.util.Locale.ROOT}. */
    private static final Pattern ALLOWED = anyOf("""
            java.lang.(Object|Record|Enum|Comparable|Iterable|CharSequence|String|StringBuilder|Character|Math)[.].*
            java.lang.(Boolean|Integer|Long|Double)[.].*
            java.lang.Throwable[.]toString[(][)]
            java.lang.(IllegalArgumentException|IllegalStateException|IncompatibleClassChangeError|MatchException)[.].*
            java.lang.Class[.](cast|isInstance)[(].*
            java.net.InetAddress[.](ofLiteral|getHostAddress)[(].*
            java.net.URI[.](create|getScheme|getHost|getPort|getRawAuthority)[(].*
            java.nio.ByteBuffer[.].*
            java.nio.charset.StandardCharsets[.].*
            java.security.MessageDigest[.](getInstance|digest)[(].*
            java.time.(Duration|Instant|ZoneOffset|temporal.ChronoUnit)[.].*
            java.time.format.DateTimeFormatter[.](ofPattern|withZone|format|parse)[(].*
            java.util.(Collection|Iterator|Comparator|Objects|Optional(Int|Long|Double)?)[.].*
            java.util.((Array)?List|(Hash|LinkedHash|Tree|Enum)?(Set|Map)|Map[$]Entry)[.].*
            java.util.Collections[.]unmodifiable.*
            java.util.Locale[.]ROOT
            java.util.HexFormat[.].*
            java.util.Base64([$]Encoder|[$]Decoder)?[.](getUrl..coder|encodeToString|decode)[(].*
            java.util.(function|regex)[.].*
            java.util.stream.(Collectors|(Int|Long|Double)?Stream)[.].*
            """);

    /** The impure members of those classes, also if they are inherited. The last two lines use the machine's locale or charset. */
    private static final Pattern EXCEPT = anyOf("""
            .*[.](now|systemDefault|random|parallel|parallelStream|wait|notify|notifyAll|printStackTrace)[(].*
            java.lang.(Boolean.getBoolean|Integer.getInteger|Long.getLong)[(].*
            java.lang.String[.](toLowerCase|toUpperCase|getBytes)[(][)]
            java.lang.String[.](formatted[(].*|format[(]java.lang.String,.*|<init>[(].B(,int,int)?[)])
            """);

    Purity() {
        super("be pure");
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
        type.getAccessesFromSelf().stream()
                .filter(access -> !isPure(access))
                .forEach(access -> events.add(SimpleConditionEvent.violated(access, access.getDescription())));
        type.getFields().stream()
                .filter(field -> has(field, JavaModifier.STATIC) && !has(field, JavaModifier.FINAL))
                .forEach(field ->
                        events.add(SimpleConditionEvent.violated(field, field.getDescription() + " can change")));
        type.getMethods().stream()
                .filter(method -> has(method, JavaModifier.NATIVE))
                .forEach(method ->
                        events.add(SimpleConditionEvent.violated(method, method.getDescription() + " is native")));
    }

    private static boolean isPure(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        String member = signature(access.getTarget());
        if (owner.isArray() || owner.getPackageName().matches("io\\.etcdaws\\.(model|[\\w.]+\\.rules)(\\..*)?")) {
            // A member that cannot be resolved is inherited from the JDK.
            return access.getTarget()
                            .resolveMember()
                            .filter(it -> it.getOwner().equals(owner))
                            .isPresent()
                    || !EXCEPT.matcher(member).matches();
        }
        return ALLOWED.matcher(member).matches() && !EXCEPT.matcher(member).matches();
    }

    private static String signature(AccessTarget target) {
        String name = target.getOwner().getName() + "." + target.getName();
        return target instanceof CodeUnitAccessTarget code
                ? code.getRawParameterTypes().stream()
                        .map(JavaClass::getName)
                        .collect(Collectors.joining(",", name + "(", ")"))
                : name;
    }

    private static boolean has(JavaMember member, JavaModifier modifier) {
        return member.getModifiers().contains(modifier);
    }

    private static Pattern anyOf(String lines) {
        return Pattern.compile(String.join("|", lines.lines().toList()));
    }
}
