package io.etcdaws.platform.os;

import java.util.ArrayList;
import java.util.List;

/** Splits text into words like a shell, without expansion. */
public final class ShellWordSplitter {
    private final String text;
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean inWord;
    private int position;

    private ShellWordSplitter(String text) {
        this.text = text;
    }

    /** An open quote or a final backslash causes an {@link IllegalArgumentException}. */
    public static List<String> split(String text) {
        return new ShellWordSplitter(text).split();
    }

    private List<String> split() {
        while (position < text.length()) {
            char character = next();
            if (Character.isWhitespace(character)) {
                endWord();
            } else {
                inWord = true;
                take(character);
            }
        }
        endWord();
        return List.copyOf(words);
    }

    private void take(char character) {
        switch (character) {
            case '\'', '"' -> takeQuoted(character);
            case '\\' -> word.append(next());
            default -> word.append(character);
        }
    }

    private void takeQuoted(char quote) {
        for (char character = next(); character != quote; character = next()) {
            boolean escape = quote == '"' && character == '\\' && "\"\\$`".indexOf(peek()) >= 0;
            word.append(escape ? next() : character);
        }
    }

    private char peek() {
        if (position == text.length()) {
            throw new IllegalArgumentException("a quote is not closed, or there is a backslash at the end");
        }
        return text.charAt(position);
    }

    private char next() {
        char character = peek();
        position++;
        return character;
    }

    private void endWord() {
        if (inWord) {
            words.add(word.toString());
            word.setLength(0);
            inWord = false;
        }
    }
}
