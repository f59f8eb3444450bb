package io.pinfold.cli;

import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.spec.AlgorithmParameterSpec;
import java.util.function.UnaryOperator;

/** Signs with another provider, to which it passes each key in that provider's own form. Not thread-safe. */
final class ConvertingSigner extends SignatureSpi {
    private final Signature signature;
    private final UnaryOperator<PrivateKey> converter;

    ConvertingSigner(Signature signature, UnaryOperator<PrivateKey> converter) {
        this.signature = signature;
        this.converter = converter;
    }

    @Override
    protected void engineInitSign(PrivateKey key) throws InvalidKeyException {
        signature.initSign(converter.apply(key));
    }

    @Override
    protected void engineUpdate(byte input) throws SignatureException {
        signature.update(input);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int length) throws SignatureException {
        signature.update(input, offset, length);
    }

    @Override
    protected byte[] engineSign() throws SignatureException {
        return signature.sign();
    }

    @Override
    protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
        signature.initVerify(key);
    }

    @Override
    protected boolean engineVerify(byte[] signed) throws SignatureException {
        return signature.verify(signed);
    }

    @Override
    protected void engineSetParameter(AlgorithmParameterSpec parameters) throws InvalidAlgorithmParameterException {
        signature.setParameter(parameters);
    }

    @Override
    @SuppressWarnings("deprecation") // the method is abstract
    protected void engineSetParameter(String name, Object value) {
        throw new InvalidParameterException("Unknown parameter " + name);
    }

    @Override
    protected AlgorithmParameters engineGetParameters() {
        return signature.getParameters();
    }

    @Override
    @SuppressWarnings("deprecation") // the method is abstract
    protected Object engineGetParameter(String name) {
        throw new InvalidParameterException("Unknown parameter " + name);
    }
}
