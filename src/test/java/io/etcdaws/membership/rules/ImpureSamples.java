package io.etcdaws.membership.rules;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Each member is impure in one way, and {@code ArchitectureTest} must reject it. None is ever called. */
@SuppressWarnings("all")
public final class ImpureSamples extends ArrayList<String> {
    static int counter;

    native void runsNativeCode();

    Object readsTheTime() {
        return Instant.now();
    }

    Supplier<Instant> readsTheTimeInALambda() {
        return () -> Instant.now();
    }

    Supplier<Instant> refersToTheTime() {
        return Instant::now;
    }

    Object readsTheDate(ZoneId zone) {
        return LocalDate.now(zone);
    }

    Object createsADate() {
        return new Date();
    }

    Object readsAClock(Clock clock) {
        return clock.instant();
    }

    Object readsAnInstantSource(InstantSource source) {
        return source.instant();
    }

    Object readsTheMonotonicClock() {
        return System.nanoTime();
    }

    Object drawsANumber() {
        return Math.random();
    }

    Supplier<Random> refersToARandomConstructor() {
        return Random::new;
    }

    Object drawsSecurely() {
        return new SecureRandom();
    }

    Object drawsAnId() {
        return UUID.randomUUID();
    }

    void shuffles(List<String> list) {
        Collections.shuffle(list);
    }

    void deletesAFile(Path path) throws IOException {
        Files.delete(path);
    }

    Predicate<File> refersToAFile() {
        return File::exists;
    }

    Object readsAResource() {
        return String.class.getResource("name");
    }

    Object connects(String host) throws IOException {
        return new Socket(host, 2379);
    }

    Object resolvesAName(String host) throws IOException {
        return InetAddress.getByName(host);
    }

    Object makesAUrl(URI uri) throws IOException {
        return uri.toURL();
    }

    Object readsAVariable() {
        return System.getenv("HOME");
    }

    Object readsAProperty() {
        return Long.getLong("name");
    }

    Object readsTheLocale() {
        return Locale.getDefault();
    }

    Object usesTheLocale(String text) {
        return text.toLowerCase();
    }

    Object formatsInTheLocale(int number) {
        return "%d".formatted(number);
    }

    Object usesTheCharset(byte[] bytes) {
        return new String(bytes);
    }

    Object readsTheTimeZone() {
        return ZoneId.systemDefault();
    }

    Object startsAProcess(ProcessBuilder process) throws IOException {
        return process.start();
    }

    void sleeps() throws InterruptedException {
        Thread.sleep(1);
    }

    void waits(Object lock) throws InterruptedException {
        lock.wait();
    }

    Object runsInAnotherThread(Runnable task) {
        return CompletableFuture.runAsync(task);
    }

    Object usesAParallelStream(List<String> list) {
        return list.stream().parallel();
    }

    Object inheritsAParallelStream() {
        return parallelStream();
    }

    Object readsStandardInput() {
        return System.in;
    }

    void prints() {
        System.out.println();
    }

    void printsAStackTrace(IllegalStateException failure) {
        failure.printStackTrace();
    }

    void logs(Logger log) {
        log.info("text");
    }
}
