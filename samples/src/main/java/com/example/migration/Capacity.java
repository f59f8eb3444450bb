package com.example.migration;

/** What an instance of the payment service says about itself; the same class before and after. */
public record Capacity(int cores) {}
