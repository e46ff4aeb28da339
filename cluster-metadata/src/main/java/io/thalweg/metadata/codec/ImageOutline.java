package io.thalweg.metadata.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.thalweg.proto.v1.ImageSnapshot;
import java.io.IOException;

/** What an encoded image reveals about its writer. It can be read from the image of any release, without decoding. */
public record ImageOutline(int featureLevel, boolean hasCallResults) {

    /** Reads only the top-level fields. */
    public static ImageOutline of(byte[] image) throws MalformedImageException {
        CodedInputStream input = CodedInputStream.newInstance(image);
        int featureLevel = 0;
        boolean hasCallResults = false;
        try {
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                int field = WireFormat.getTagFieldNumber(tag);
                hasCallResults |= field == ImageSnapshot.CALL_RESULTS_FIELD_NUMBER;
                if (field == ImageSnapshot.FEATURE_LEVEL_FIELD_NUMBER) {
                    featureLevel = input.readInt32();
                } else {
                    input.skipField(tag);
                }
            }
        } catch (IOException e) {
            throw new MalformedImageException("not an image message", e);
        }
        return new ImageOutline(featureLevel, hasCallResults);
    }
}
